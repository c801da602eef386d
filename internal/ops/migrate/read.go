package migrate

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/config"
	"kstate/internal/kafka/client"
	"kstate/internal/ops/admin"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the entry points that read ZooKeeper and query the nodes. They pass what they find
// to Check, StatusOf and Back, which evaluate it.

// CheckCluster reads all of a cluster's znodes and predicts the outcome of a migration to KRaft.
// The files argument holds broker and controller settings from config files. Settings in overrides
// take precedence over those of each ZooKeeper-mode broker. If brokers isn't nil, CheckCluster also
// queries the brokers for their settings.
func CheckCluster(ctx context.Context, from source.Source, files []Process, overrides *config.Broker, brokers *client.Client) (*Report, error) {
	snapshot, err := from.Snapshot(ctx, source.KafkaZnodes)
	if err != nil {
		return nil, err
	}
	if isFinalized(ctx, snapshot, brokers, files) {
		return &Report{Outcome: GoesThrough, Begun: true, Finalized: true, Controllers: []int32{}, NotChecked: []string{}}, nil
	}

	// Gather what isn't in the znodes, and list what isn't available.
	inputs := Inputs{Processes: slices.Clone(files), Overrides: overrides}
	var notChecked []string
	if brokers == nil {
		notChecked = append(notChecked, notCheckedWithoutBrokers)
	} else {
		z := snapshot.Znodes.Znode(znode.ClusterIDPath)
		clusterID, _ := znode.DecodeClusterID(znode.ClusterIDPath, z.Data) // Check reports the error
		nodes, err := askOwnBrokers(ctx, brokers, clusterID)
		if err != nil {
			return nil, err
		}
		inputs.TopicIDs = AskTopicIDs(ctx, brokers, nodes)
		running, missing := processesOfBrokers(nodes)
		inputs.Processes = append(inputs.Processes, running...)
		notChecked = append(notChecked, missing...)
	}
	if len(files) == 0 {
		notChecked = append(notChecked, notCheckedWithoutFiles)
	}
	if live, ok := from.(source.Live); ok {
		inputs.Identities, err = identities(ctx, live)
		if err != nil {
			return nil, err
		}
	} else {
		notChecked = append(notChecked, notCheckedInExport)
	}

	r := Check(snapshot, inputs)
	r.NotChecked = append(notChecked, r.NotChecked...)

	// A data directory with caveats may not show everything, so it can't prove that all is well.
	if dir, ok := from.(*source.DataDir); ok {
		if caveats := dir.Caveats(); len(caveats) > 0 {
			r.NotChecked = append(caveats, r.NotChecked...)
			if r.Outcome == GoesThrough {
				r.Outcome = Unknown
				r.OnlyIf = nil
			}
		}
	}
	return r, nil
}

// The entries of Report.NotChecked for missing sources of information.
const (
	notCheckedWithoutBrokers = "the settings and topic ids that only the brokers know. Pass --bootstrap-server"
	notCheckedWithoutFiles   = "secrets, and the settings of the KRaft controllers. " +
		"Pass --properties for each server.properties"
	notCheckedInExport = "passwords, SCRAM credentials, delegation tokens and unrecognised user settings, " +
		"if the file is from kstate export, which leaves them out"
)

// processesOfBrokers returns a Process for each broker that has returned its settings, and an entry
// for Report.NotChecked for each that hasn't.
func processesOfBrokers(nodes map[int32]*Node) (processes []Process, notChecked []string) {
	for _, id := range slices.Sorted(maps.Keys(nodes)) {
		n := nodes[id]
		name := fmt.Sprintf("Broker %d", id)
		if n.Settings == nil {
			notChecked = append(notChecked, "the settings of "+strings.ToLower(name)+": "+n.Problem)
		} else {
			processes = append(processes, Process{Name: name, Settings: n.Settings})
		}
	}
	return processes, notChecked
}

// isFinalized reports whether the nodes prove that the migration is finalized. It queries them only
// if a KRaft controller has taken over but isn't writing to ZooKeeper.
func isFinalized(ctx context.Context, snapshot *state.Snapshot, brokers *client.Client, files []Process) bool {
	if brokers == nil || snapshot.Config.DualWrite {
		return false
	}

	// The files give the controllers' addresses, in case the brokers don't.
	for _, p := range files {
		if p.has(votersSetting) {
			snapshot = snapshot.With(new(config.Broker).With(p.Name, votersSetting, p.Settings[votersSetting]))
		}
	}

	seen := Observation{Cluster: state.ClusterOf(snapshot)}
	if !seen.Cluster.View().KRaft {
		return false
	}
	if err := observeNodes(ctx, brokers, &seen); err != nil {
		return false
	}
	return StatusOf(seen).Is(Finalized)
}

// identities returns the ZooKeeper identities that may change Kafka's znodes, unless everybody may.
func identities(ctx context.Context, live source.Live) ([]string, error) {
	conn, err := source.Dial(ctx, live.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	names, err := conn.Identities(ctx, znode.SecureRootPaths()...)
	if err != nil {
		return nil, source.Unknown(err)
	}
	return names, nil
}

// ReadStatus reads a cluster and returns the status of its migration. If brokers isn't nil, it also
// queries the brokers and uses them to find and query the KRaft controllers.
func ReadStatus(ctx context.Context, from source.Source, brokers *client.Client) (*Status, error) {
	st, err := readStatus(ctx, from, brokers, nil)
	if err != nil || len(st.suspectedNow) == 0 {
		return st, err
	}

	// A suspected danger counts only if a second check finds it too.
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(confirmInterval):
	}
	return readStatus(ctx, from, brokers, st.suspectedNow)
}

// readStatus makes one check. The suspected dangers are those that the previous check found.
func readStatus(ctx context.Context, from source.Source, brokers *client.Client, suspected []Danger) (*Status, error) {
	seen := Observation{SuspectedEarlier: suspected}
	if live, ok := from.(source.Live); ok {
		conn, err := source.Connect(ctx, live.ZooKeeper)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		if seen.Cluster, err = source.ReadCluster(ctx, conn, live.Given); err != nil {
			return nil, err
		}
		seen.LacksLogin = HasTraces(seen.Cluster) && admin.LacksLogin(ctx, conn, znode.ControllerEpochPath)
	} else {
		snap, err := from.Snapshot(ctx, source.ControllerZnodes)
		if err != nil {
			return nil, err
		}
		seen.Cluster = state.Decode(ctx, snap)
	}

	if err := source.Unreadable(from.String(), seen.Cluster); err != nil {
		return nil, err
	}
	if err := observeNodes(ctx, brokers, &seen); err != nil {
		return nil, err
	}
	return StatusOf(seen), nil
}

// PlanBack prepares the rollback of a migration to KRaft.
func PlanBack(a *admin.Administrator, opt admin.RollbackOptions) (*admin.Operation, error) {
	return a.Prepare(func(*admin.Planner) (*admin.Plan, error) { return planBack(a, opt) })
}

func planBack(a *admin.Administrator, opt admin.RollbackOptions) (*admin.Plan, error) {
	var seen Observation
	if a.Conn == nil {
		seen.Cluster = state.ClusterOf(a.Saved)
	} else {
		cluster, err := source.ReadCluster(a.Ctx, a.Conn, a.Planner.Settings.Broker)
		if err != nil {
			return nil, err
		}
		seen.Cluster = cluster
	}

	if err := source.Unreadable(a.Planner.Name, seen.Cluster); err != nil {
		return nil, err
	}
	if err := observeNodes(a.Ctx, a.Brokers, &seen); err != nil {
		return nil, err
	}
	return a.Planner.TakeBack(Back(seen), opt)
}

// SummaryByZnodes returns the migration status for the dashboard, based only on the znodes.
func SummaryByZnodes(s *state.Cluster) *finding.Migration {
	return Summary(Observation{Cluster: s}, "only real brokers can say in which mode they run")
}
