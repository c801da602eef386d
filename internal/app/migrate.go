package app

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/ops/migrate"
	"kstate/model"
	"kstate/zkwatch"
)

// MigrateCheck reads all znodes of a cluster, and predicts what a migration to KRaft comes to.
// files are the settings of brokers and controllers. brokers may be nil; otherwise they are asked
// for theirs.
func MigrateCheck(ctx context.Context, from Source, files []migrate.Process, brokers *Wire) (*migrate.Report, error) {
	f, err := from.File(ctx, true)
	if err != nil {
		return nil, err
	}
	also := migrate.Known{Processes: slices.Clone(files)}
	var not []string // checked
	if brokers == nil {
		not = append(not, "what only the brokers know: their settings, and the topic ids that they use. Give --bootstrap-server")
	} else {
		nodes, err := migrate.AskBrokers(ctx, brokers.Client)
		if err != nil {
			return nil, unknown(fmt.Errorf("ask the brokers at %s: %w", brokers.Via, err))
		}
		also.TopicIDs = migrate.AskTopicIDs(ctx, brokers.Client, nodes)
		for _, id := range slices.Sorted(maps.Keys(nodes)) {
			name := fmt.Sprintf("Broker %d", id)
			if nodes[id].Settings == nil {
				not = append(not, "the settings of "+strings.ToLower(name)+": it does not answer, or does not tell them")
				continue
			}
			also.Processes = append(also.Processes, migrate.Process{Name: name, Settings: nodes[id].Settings})
		}
	}
	if len(files) == 0 {
		not = append(not, "secrets, and the settings of the KRaft controllers. Give --properties for each server.properties")
	}
	if live, ok := from.(Live); !ok {
		not = append(not, "passwords, SCRAM credentials, delegation tokens and unknown settings of users, if the file is from kstate export, which leaves them out")
	} else if also.Identities, err = identities(ctx, live); err != nil {
		return nil, err
	}
	also.Configure(&f.Config)
	r := migrate.Check(f, state.SurveyFile(f), also)
	r.NotChecked = not
	if past, ok := from.(*Past); ok {
		if why := past.Unsure(); len(why) > 0 {
			r.NotChecked = append(why, not...)
			if r.Outcome == migrate.GoesThrough {
				r.Outcome = migrate.Unknown
			}
		}
	}
	return r, nil
}

// identities are those that may change Kafka's znodes, if not everybody may.
func identities(ctx context.Context, live Live) ([]string, error) {
	conn, err := dial(ctx, live.ZooKeeper)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	names, err := conn.Identities(ctx, model.SecureRootPaths()...)
	if err != nil {
		return nil, unknown(err)
	}
	return names, nil
}

// MigrateStatus says how far a migration is. brokers may be nil; otherwise they are asked, and
// with their help the KRaft controllers.
func MigrateStatus(ctx context.Context, from Source, brokers *Wire) (*migrate.Status, error) {
	var seen migrate.Seen
	var err error
	if live, ok := from.(Live); ok {
		conn, err := Connect(ctx, live.ZooKeeper)
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		if seen, err = lookAt(ctx, conn); err != nil {
			return nil, err
		}
	} else if seen.Survey, err = from.Survey(ctx); err != nil {
		return nil, err
	}
	if err := Unreadable(from.String(), seen.Survey); err != nil {
		return nil, err
	}
	if err := askAll(ctx, brokers, &seen); err != nil {
		return nil, err
	}
	return migrate.Judge(seen), nil
}

// lookAt reads what ZooKeeper shows of a migration. If a KRaft controller owns the cluster, it
// takes up to two seconds to see whether that one is at work.
func lookAt(ctx context.Context, conn *zkwatch.Conn) (seen migrate.Seen, err error) {
	znodes, err := conn.ReadTree(ctx, zkwatch.DefaultPaths(), nil)
	if err != nil {
		return seen, unknown(err)
	}
	seen.Survey = state.NewSurvey(state.DefaultConfig())
	for i := range znodes {
		seen.Survey.Apply(znodes[i].Model())
	}
	dual, err := dualWrite(ctx, conn, seen.Survey)
	if err != nil {
		return seen, unknown(err)
	}
	seen.Survey.SetDualWrite(dual)
	return seen, nil
}

// askAll adds what the brokers and the KRaft controllers say. brokers may be nil.
func askAll(ctx context.Context, brokers *Wire, seen *migrate.Seen) error {
	return ask(ctx, brokers, seen, seen.Survey.View().TopicCount == 0)
}

func ask(ctx context.Context, brokers *Wire, seen *migrate.Seen, noTopics bool) (err error) {
	if brokers == nil {
		return nil
	}
	if seen.Nodes, err = migrate.AskBrokers(ctx, brokers.Client); err != nil {
		return unknown(fmt.Errorf("ask the brokers at %s: %w", brokers.Via, err))
	}
	seen.Quorum = migrate.AskQuorum(ctx, brokers.Client, seen.Nodes)
	if noTopics {
		seen.Lost = len(migrate.AskTopicIDs(ctx, brokers.Client, seen.Nodes))
	}
	return nil
}

// TakeBack plans the way back from a migration to KRaft, or with clean only the removal of what
// an earlier one left behind.
func (a *Administrator) TakeBack(clean bool) (*Change, error) {
	var seen migrate.Seen
	var err error
	if a.Conn == nil {
		seen.Survey = state.SurveyFile(a.Saved)
	} else if seen, err = lookAt(a.Ctx, a.Conn); err != nil {
		return nil, err
	}
	if err := Unreadable(a.Planner.Name, seen.Survey); err != nil {
		return nil, err
	}
	if err := askAll(a.Ctx, a.Wire, &seen); err != nil {
		return nil, err
	}
	return a.Planned(a.Planner.TakeBack(migrate.Back(seen), clean))
}

const (
	watched = 2 * time.Second // the longest pause between two writes of a working controller was 0.8 s
	between = 200 * time.Millisecond
)

// dualWrite tells whether a KRaft controller keeps ZooKeeper up to date: then it writes new offsets
// to /migration. If one owns the cluster, this takes up to two seconds.
func dualWrite(ctx context.Context, conn *zkwatch.Conn, s *state.Survey) (bool, error) {
	if s.Controller().Status != model.ControllerKRaft {
		return false, nil
	}
	offset := func() (int64, error) {
		z, err := model.ReadZnodes(conn.Do, "watch the migration", model.MigrationPath)
		if err != nil {
			return -1, err
		}
		m, err := model.DecodeMigration(model.MigrationPath, z[0].Data)
		if err != nil {
			return -1, nil // there is none, or its content is reported elsewhere
		}
		return m.KRaftMetadataOffset, nil
	}
	first, err := offset()
	if err != nil || first < 0 {
		return false, err
	}
	for end := time.Now().Add(watched); time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return false, ctx.Err()
		case <-time.After(between):
		}
		if now, err := offset(); err != nil || now > first {
			return now > first, err
		}
	}
	return false, nil
}

func migrationByZnodes(s *state.Survey) *model.Migration {
	return migrate.Shown(migrate.Seen{Survey: s}, "only real brokers can say in which mode they run")
}

// askLimit is how long the brokers may take for one round of questions.
const askLimit = 20 * time.Second

// followMigration is observe.Options.Migration. The brokers are asked beside the observer's loop, and only
// while there is a migration; brokers may be nil.
func followMigration(ctx context.Context, brokers *Wire) func(*state.Survey) *model.Migration {
	type answer struct {
		seen migrate.Seen
		why  string // there is none
	}
	none := answer{why: "kstate is asking the brokers"}
	if brokers == nil {
		none.why = "give --bootstrap-server, so that kstate can ask the brokers"
	}
	last := none
	var asking chan answer
	return func(s *state.Survey) *model.Migration {
		select {
		case last = <-asking:
			asking = nil
		default:
		}
		if !migrate.Traces(s) {
			last, asking = none, nil
		} else if asking == nil && brokers != nil {
			asking = make(chan answer, 1)
			go func(done chan<- answer, noTopics bool) {
				ctx, cancel := context.WithTimeout(ctx, askLimit)
				defer cancel()
				var a answer
				if err := cmp.Or(ask(ctx, brokers, &a.seen, noTopics), ctx.Err()); err != nil {
					a = answer{why: err.Error()}
				}
				done <- a
			}(asking, s.View().TopicCount == 0)
		}
		last.seen.Survey = s
		return migrate.Shown(last.seen, last.why)
	}
}
