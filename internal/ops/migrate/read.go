package migrate

import (
	"cmp"
	"context"
	"errors"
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
	"kstate/model"
)

// CheckCluster reads all of a cluster's znodes and predicts the outcome of a migration to KRaft.
// The files argument holds broker and controller settings from config files. Settings in overrides
// take precedence over those of each ZooKeeper-mode broker. If brokers isn't nil, CheckCluster also
// queries the brokers for their settings.
func CheckCluster(ctx context.Context, from source.Source, files []Process, overrides *config.Broker, brokers *client.Client) (*Report, error) {
	f, err := from.Snapshot(ctx, source.KafkaZnodes)
	if err != nil {
		return nil, err
	}
	if isFinalized(ctx, f, brokers, files) {
		return &Report{Outcome: GoesThrough, Begun: true, Finalized: true, Controllers: []int32{}, NotChecked: []string{}}, nil
	}
	also := Inputs{Processes: slices.Clone(files), Overrides: overrides}
	var not []string // checked
	if brokers == nil {
		not = append(not, "the settings and topic ids that only the brokers know. Pass --bootstrap-server")
	} else {
		id, _ := model.DecodeClusterID(model.ClusterIDPath, f.Znodes.Znode(model.ClusterIDPath).Data) // Check reports the error
		nodes, err := askOwnBrokers(ctx, brokers, id)
		if err != nil {
			return nil, err
		}
		also.TopicIDs = AskTopicIDs(ctx, brokers, nodes)
		for _, id := range slices.Sorted(maps.Keys(nodes)) {
			name := fmt.Sprintf("Broker %d", id)
			if nodes[id].Settings == nil {
				not = append(not, "the settings of "+strings.ToLower(name)+": "+nodes[id].Problem)
				continue
			}
			also.Processes = append(also.Processes, Process{Name: name, Settings: nodes[id].Settings})
		}
	}
	if len(files) == 0 {
		not = append(not, "secrets, and the settings of the KRaft controllers. Pass --properties for each server.properties")
	}
	if live, ok := from.(source.Live); !ok {
		not = append(not, "passwords, SCRAM credentials, delegation tokens and unrecognised user settings, if the file is from kstate "+
			"export, which leaves them out")
	} else if also.Identities, err = identities(ctx, live); err != nil {
		return nil, err
	}
	r := Check(f, also)
	not = append(not, r.NotChecked...)
	r.NotChecked = not
	if past, ok := from.(*source.DataDir); ok {
		if why := past.Caveats(); len(why) > 0 {
			r.NotChecked = append(why, not...)
			if r.Outcome == GoesThrough {
				r.Outcome = Unknown
			}
		}
	}
	return r, nil
}

// isFinalized asks only if a KRaft controller has taken over, and does not write to ZooKeeper.
func isFinalized(ctx context.Context, f *state.Snapshot, brokers *client.Client, files []Process) bool {
	if brokers == nil || f.Config.DualWrite {
		return false
	}
	for _, p := range files {
		if p.has(votersSetting) {
			f = f.With(new(config.Broker).With(p.Name, votersSetting, p.Settings[votersSetting]))
		}
	}
	seen := Observation{Cluster: state.ClusterOf(f)}
	return seen.Cluster.View().KRaft && askAll(ctx, brokers, &seen) == nil && StatusOf(seen).Is(Finalized)
}

// identities are those that may change Kafka's znodes, if not everybody may.
func identities(ctx context.Context, live source.Live) ([]string, error) {
	conn, err := source.Dial(ctx, live.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	names, err := conn.Identities(ctx, model.SecureRootPaths()...)
	if err != nil {
		return nil, source.Unknown(err)
	}
	return names, nil
}

// ReadStatus reads a cluster and returns the status of its migration. If brokers isn't nil, it also
// queries the brokers and uses them to find and query the KRaft controllers.
func ReadStatus(ctx context.Context, from source.Source, brokers *client.Client) (*Status, error) {
	st, err := readStatus(ctx, from, brokers, nil)
	if err != nil || len(st.suspected) == 0 {
		return st, err
	}
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-time.After(confirmTime):
	}
	return readStatus(ctx, from, brokers, st.suspected)
}

func readStatus(ctx context.Context, from source.Source, brokers *client.Client, suspected []Danger) (*Status, error) {
	seen := Observation{Suspected: suspected}
	if live, ok := from.(source.Live); ok {
		conn, err := source.Connect(ctx, live.ZooKeeper)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		if seen.Cluster, err = source.ReadCluster(ctx, conn, live.Given); err != nil {
			return nil, err
		}
		seen.LacksLogin = Traces(seen.Cluster) && admin.LacksLogin(ctx, conn, model.ControllerEpochPath)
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
	if err := askAll(ctx, brokers, &seen); err != nil {
		return nil, err
	}
	return StatusOf(seen), nil
}

// askAll adds what the brokers and the KRaft controllers say. brokers may be nil.
func askAll(ctx context.Context, brokers *client.Client, seen *Observation) error {
	return ask(ctx, brokers, seen, queryInputsOf(seen.Cluster))
}

// queryInputs holds the facts from ZooKeeper that are needed to query the brokers and controllers. Unlike
// a state.Cluster, it is safe to pass to another goroutine.
type queryInputs struct {
	noTopics      bool
	written       *model.MigrationState // nil if /migration is missing or unreadable
	given         map[string]string     // the settings from the operator's config files
	clusterID     string                // the cluster ID in ZooKeeper; empty if unknown
	byKRaft       bool                  // a KRaft controller has taken over
	recentChanges *recentChanges        // nil unless a KRaft controller is keeping ZooKeeper up to date
}

func queryInputsOf(s *state.Cluster) queryInputs {
	c := queryInputs{noTopics: s.View().TopicCount == 0, byKRaft: s.View().KRaft, given: s.Config().Settings.Texts()}
	if s.View().KRaft && s.Config().DualWrite {
		c.recentChanges = recentChangesOf(s)
	}
	c.clusterID = clusterIDIn(s)
	if z, ok := s.Znode(model.MigrationPath); ok {
		if m, err := model.DecodeMigration(z.Path, z.Data); err == nil {
			c.written = &m
		}
	}
	return c
}

// clusterIDIn returns "" if /cluster/id is missing or malformed, which migrate check reports.
func clusterIDIn(s *state.Cluster) string {
	z, _ := s.Znode(model.ClusterIDPath)
	id, _ := model.DecodeClusterID(z.Path, z.Data)
	return id
}

// askOwnBrokers is AskBrokers, but refuses the brokers of another cluster: all advice would be about the wrong nodes.
func askOwnBrokers(ctx context.Context, brokers *client.Client, clusterID string) (map[int32]*Node, error) {
	nodes, err := AskBrokers(ctx, brokers)
	if err != nil {
		return nil, source.Unknown(fmt.Errorf("ask the brokers at %s: %w", brokers.Via, err))
	}
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()
	theirs, _ := brokers.ClusterID(ctx) // a broker that has not heard from a controller may not answer this
	if theirs != "" && clusterID != "" && theirs != clusterID {
		return nil, source.Unknown(fmt.Errorf("the brokers at %s have another cluster id (%s) than ZooKeeper (%s): check --bootstrap-server and --zookeeper", brokers.Via, theirs, clusterID))
	}
	return nodes, nil
}

func ask(ctx context.Context, brokers *client.Client, seen *Observation, from queryInputs) (err error) {
	if brokers == nil {
		return nil
	}
	seen.Nodes, err = askOwnBrokers(ctx, brokers, from.clusterID)
	if err != nil {
		return err
	}
	seen.Quorum = AskQuorum(ctx, brokers, seen.Nodes, from.given, from.written)
	if from.clusterID != "" {
		seen.Quorum.markForeignControllers(ctx, brokers, from.clusterID)
	}
	// Another cluster's controllers would make this migration look finalized.
	isOurs := func(c Controller) bool { return c.Contact == Answered && !c.isForeign() }
	if all := seen.Quorum.Controllers; from.byKRaft && all.has(Controller.isForeign) && !all.has(isOurs) {
		return source.Unknown(fmt.Errorf("%s: check %s in --properties and on the brokers", all.mismatch(from.clusterID), votersSetting))
	}
	if from.recentChanges != nil {
		queryMetadataSync(ctx, brokers, seen.Nodes, from.recentChanges)
	}
	if from.noTopics {
		seen.LostTopics = len(AskTopicIDs(ctx, brokers, seen.Nodes))
	}
	return nil
}

// AgainstAStop checks whether the given brokers can safely be stopped during a migration's
// dual-write phase. It returns "" if they can, the reason if they can't, or an error if it can't
// tell. It queries the remaining brokers, because ZooKeeper doesn't show whether they would learn
// of the new leaders.
func AgainstAStop(ctx context.Context, s *state.Cluster, brokers *client.Client, stopping []int32) (string, error) {
	nodes, err := askOwnBrokers(ctx, brokers, clusterIDIn(s))
	if err != nil {
		return "", err
	}
	for _, id := range stopping {
		delete(nodes, id)
	}
	queryMetadataSync(ctx, brokers, nodes, recentChangesOf(s))
	st := StatusOf(Observation{Cluster: s, Nodes: nodes})
	if len(st.NotTold) > 0 {
		return st.notToldText() + ", so no new leader would take over. See: kstate migrate status", nil
	}
	if len(st.Unproven) > 0 {
		return "", source.Unknown(errors.New("nothing shows yet that the other brokers would hear of new leaders. First " + st.howToProve(st.Unproven)))
	}
	for _, b := range s.View().Brokers() {
		inZooKeeperMode := len(b.Endpoints) > 0
		if n := nodes[b.ID]; inZooKeeperMode && !slices.Contains(stopping, b.ID) && (n == nil || n.MetadataSync != SyncConfirmed) {
			return "", source.Unknown(fmt.Errorf("cannot tell whether broker %d hears from the KRaft controller: it is registered, and does not answer", b.ID))
		}
	}
	return "", nil
}

// PlanBack prepares the rollback of a migration to KRaft. If clean is set, it only removes the
// leftovers of an earlier migration.
func PlanBack(a *admin.Administrator, clean bool) (*admin.Operation, error) {
	return a.Prepare(func(*admin.Planner) (*admin.Plan, error) { return planBack(a, clean) })
}

func planBack(a *admin.Administrator, clean bool) (*admin.Plan, error) {
	var seen Observation
	var err error
	if a.Conn == nil {
		seen.Cluster = state.ClusterOf(a.Saved)
	} else if seen.Cluster, err = source.ReadCluster(a.Ctx, a.Conn, a.Planner.Settings.Broker); err != nil {
		return nil, err
	}
	if err := source.Unreadable(a.Planner.Name, seen.Cluster); err != nil {
		return nil, err
	}
	if err := askAll(a.Ctx, a.Brokers, &seen); err != nil {
		return nil, err
	}
	return a.Planner.TakeBack(Back(seen), clean)
}

// SummaryByZnodes returns the migration status for the dashboard, based only on the znodes.
func SummaryByZnodes(s *state.Cluster) *model.Migration {
	return Summary(Observation{Cluster: s}, "only real brokers can say in which mode they run")
}

// askTimeout is how long the brokers may take for one round of questions.
const askTimeout = time.Minute

// Follow returns a function that reports the current migration status, for use as
// observe.Options.Migration. The function queries the brokers in the background, but only if the
// znodes show a migration or the cluster's settings name KRaft controllers. If brokers is nil, it
// relies on the znodes alone.
func Follow(ctx context.Context, brokers *client.Client) func(*state.Cluster) *model.Migration {
	type answer struct {
		seen Observation
		why  string // there is none
	}
	none := answer{why: "kstate is asking the brokers"}
	if brokers == nil {
		none.why = "pass --bootstrap-server, so that kstate can ask the brokers"
	}
	last := none
	var asking chan answer
	suspicions := suspicions{}
	return func(s *state.Cluster) *model.Migration {
		select {
		case last = <-asking:
			asking = nil
		default:
		}
		if voters, _ := s.Config().Settings.Lookup(votersSetting); !Traces(s) && voters.Text == "" {
			last, asking = none, nil
		} else if asking == nil && brokers != nil {
			asking = make(chan answer, 1)
			go func(done chan<- answer, from queryInputs) {
				ctx, cancel := context.WithTimeout(ctx, askTimeout)
				defer cancel()
				var a answer
				if err := cmp.Or(ask(ctx, brokers, &a.seen, from), ctx.Err()); err != nil {
					a = answer{why: err.Error()}
				}
				done <- a
			}(asking, queryInputsOf(s))
		}
		last.seen.Cluster = s
		if !Traces(s) && !last.seen.Quorum.runs() {
			return nil
		}
		last.seen.Suspected = suspicions.detectedBy(time.Now().Add(-confirmTime))
		st := StatusOf(last.seen)
		suspicions.update(st.suspected, time.Now())
		return st.summary(last.why)
	}
}
