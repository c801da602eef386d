package migrate

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// This file gathers the inputs of Check, which predicts the outcome of a migration. For each input that
// isn't available, it adds an entry to Report.NotChecked. These entries are printed after "Not checked: ".

// CheckCluster reads all of a cluster's znodes and predicts the outcome of a migration to KRaft.
// The files argument holds broker and controller settings from config files. Settings in overrides
// take precedence over those of each ZooKeeper-mode broker. If brokers isn't nil, CheckCluster also
// queries the brokers for their settings.
func CheckCluster(
	ctx context.Context, src source.Source, files []Process, overrides *config.Broker, brokers *client.Client,
) (*Report, error) {
	snapshot, err := src.Snapshot(ctx, source.KafkaZnodes)
	if err != nil {
		return nil, err
	}
	seen, status, err := observeForCheck(ctx, src, snapshot, brokers, files)
	if err != nil {
		return nil, err
	}
	if status != nil && status.Is(Finalized) {
		return &Report{
			Outcome:     GoesThrough,
			Begun:       true,
			Finalized:   true,
			Controllers: []int32{}, // empty lists instead of null in JSON
			NotChecked:  []string{},
			Next:        status.Next,
		}, nil
	}

	inputs := Inputs{Processes: slices.Clone(files), Overrides: overrides}
	notChecked := addInputsFromBrokers(ctx, &inputs, seen.Nodes, brokers)
	if status != nil {
		inputs.Dangers = status.urgentDangerTexts()
	}
	if len(files) == 0 {
		notChecked = append(notChecked, notCheckedWithoutFiles)
	}
	if live, ok := src.(source.Live); ok {
		inputs.Identities, err = readACLIdentities(ctx, live)
		if err != nil {
			return nil, err
		}
	} else {
		notChecked = append(notChecked, notCheckedInExport)
	}

	report := Check(snapshot, inputs)
	report.NotChecked = append(notChecked, report.NotChecked...)
	if status != nil && status.needsServerSteps() {
		report.Next = status.Next
	}
	if dir, ok := src.(*source.DataDir); ok {
		report.addDataDirCaveats(dir.Caveats())
	}
	return report, nil
}

// The entries of Report.NotChecked for missing sources of information.
const (
	notCheckedWithoutBrokers = "the settings and topic ids that only the brokers know. Pass --bootstrap-server"
	notCheckedWithoutFiles   = "secrets, and the settings of the KRaft controllers. " +
		"Pass --properties for each server.properties"
	notCheckedInExport = "passwords, SCRAM credentials, delegation tokens and unrecognised user settings, " +
		"if the file is from kstate export, which leaves them out"
)

// observeForCheck queries the nodes, and returns their responses with the status of the migration. The
// status is nil if brokers is.
func observeForCheck(
	ctx context.Context, src source.Source, snapshot *state.Snapshot, brokers *client.Client, files []Process,
) (seen Observation, status *Status, err error) {
	if brokers == nil {
		return Observation{}, nil, nil
	}

	// The files give the controllers' addresses, in case the brokers don't.
	var voters *config.Broker
	for _, file := range files {
		if file.has(votersSetting) {
			voters = new(config.Broker).With(file.Name, votersSetting, file.Settings[votersSetting])
		}
	}

	seen.Cluster = state.ClusterOf(snapshot.With(voters))
	if err := observeNodes(ctx, brokers, &seen); err != nil {
		return Observation{}, nil, err
	}
	if !anyResponds(seen.Nodes) {
		err := fmt.Errorf("no broker responds at %s. See: kstate migrate status", brokers.Via)
		return Observation{}, nil, source.Unknown(err)
	}

	if live, ok := src.(source.Live); ok {
		live.Given = voters
		src = live
	}
	status, err = confirmSuspicions(ctx, src, brokers, StatusOf(seen))
	return seen, status, err
}

// urgentDangerTexts describes the dangers that only the nodes show. Check finds the others in the znodes.
func (st *Status) urgentDangerTexts() (texts []string) {
	for _, d := range st.Dangers {
		if d.Urgent() {
			texts = append(texts, st.dangerText(d))
		}
	}
	return texts
}

// needsServerSteps reports whether the next steps belong in a check's report. Files are checked days before
// the controllers exist, and that is no reason to start them.
func (st *Status) needsServerSteps() bool {
	return !slices.Contains(st.Phases, NotBegun) || len(st.Brokers(HybridMode, KRaftMode, Down)) > 0
}

// addInputsFromBrokers adds the topic IDs and each running broker's settings to inputs. It returns
// entries for Report.NotChecked for what it couldn't get, which is everything if brokers is nil.
func addInputsFromBrokers(
	ctx context.Context, inputs *Inputs, nodes map[int32]*Node, brokers *client.Client,
) (notChecked []string) {
	if brokers == nil {
		return []string{notCheckedWithoutBrokers}
	}
	inputs.TopicIDs = AskTopicIDs(ctx, brokers, nodes)

	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		node := nodes[id]
		if node.Settings == nil {
			notChecked = append(notChecked, fmt.Sprintf("the settings of broker %d: %s", id, node.Problem))
			continue
		}
		broker := Process{Name: fmt.Sprintf("Broker %d", id), Settings: node.Settings}
		inputs.Processes = append(inputs.Processes, broker)
	}
	return notChecked
}

// readACLIdentities returns the ZooKeeper identities that may change Kafka's znodes, or none if everybody may.
func readACLIdentities(ctx context.Context, live source.Live) ([]string, error) {
	conn, err := source.Dial(ctx, live.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()

	identities, err := conn.Identities(ctx, znode.SecureRootPaths()...)
	if err != nil {
		return nil, source.Unknown(err)
	}
	return identities, nil
}

// addDataDirCaveats adds the reasons why the znodes from a ZooKeeper data directory may be incomplete. If
// there are any, the znodes can't prove that the migration goes through.
func (r *Report) addDataDirCaveats(caveats []string) {
	if len(caveats) == 0 {
		return
	}
	r.NotChecked = append(caveats, r.NotChecked...)
	if r.Outcome == GoesThrough {
		r.Outcome = Unknown
		r.OnlyIf = nil
	}
}
