package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"io"
	"sync/atomic"

	"kstate/internal/cluster/probe"
	"kstate/internal/config"
	"kstate/internal/config/throttle"
	"kstate/internal/diagnose/leaders"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A Planner builds plans from the znodes that it reads from a Source. Each kind of change has a
// method, such as CreateTopic, that starts a draft (a plan under construction) and fills it in.
type Planner struct {
	Znodes      Source
	ClusterName string        // the cluster's name, as given by the operator
	Settings    Settings      // inputs that ZooKeeper doesn't store
	Pace        leaders.Pace  // how fast to run elections and replica reorders
	Throttle    throttle.Rate // the replication throttle for reassignments; 0 for none

	// NewUUID lets a test fix the topic IDs, and the first broker of a placement. It may be nil.
	NewUUID func() model.Uuid

	canAbandon  bool            // the operator can stop a change partway, which takes kstate's own controller
	progressCtx context.Context // carries the progress display for long reads; may be nil
	planCount   atomic.Uint64   // the number of the latest plan

	perPlanInputs
}

// perPlanInputs holds the part of a Planner that Operation.loadPlannerInputs replaces before each plan. With the
// zero value, a plan rests on the znodes alone.
type perPlanInputs struct {
	// A change is planned a second time after the operator has confirmed it, and must repeat its choices.
	random           io.Reader           // yields the same bytes for both plans; nil means crypto/rand
	confirmedLeaders *command.LeaderPlan // the first plan's leader changes, while the second is being made

	// What the brokers report.
	queryResult
	findReaders func(topic string) probe.Readers // asks the brokers who reads a topic; nil if it can't
}

// A Source serves ZooKeeper reads (get, exists and children) and looks up znode ACLs. *zkwatch.Conn
// implements it.
type Source interface {
	Do(*model.Call) model.Result
	Grants(ctx context.Context, path string) ([]zkwatch.Grant, error)
}

// Settings holds the inputs to planning that can't be read from ZooKeeper.
type Settings struct {
	Broker          *config.Broker // the broker config, as far as the operator has supplied it
	IsAuthenticated bool           // the session has authenticated to ZooKeeper
	Identities      []string       // the session's identities, from zkwatch.Conn.WhoAmI
	ContextName     string         // the name under which the cluster's connection flags are saved, if any
}

// newDraft begins a plan with the given title, and checks that no KRaft controller has taken over
// the cluster. The operator confirms the plan by typing confirmWord. If that is empty, the word is the
// cluster's ID, or "cluster" if the ID is unknown.
func (p *Planner) newDraft(title, confirmWord string) *draft {
	d := p.newDraftAllowingKRaft(title, confirmWord)
	d.checkController()
	return d
}

// newDraftAllowingKRaft is like newDraft, but doesn't check the controller.
func (p *Planner) newDraftAllowingKRaft(title, confirmWord string) *draft {
	plan := &Plan{
		Plan: command.Plan{
			Number:  p.planCount.Add(1),
			What:    title,
			Source:  p.ClusterName,
			Context: p.Settings.ContextName,
		},
		effects: newEffects(),
	}
	d := &draft{planner: p, plan: plan}

	plan.ClusterID = d.readClusterID()
	plan.Confirm = cmp.Or(confirmWord, plan.ClusterID, "cluster")
	return d
}

// readClusterID returns the cluster's ID, or "" if its znode is missing or invalid.
func (d *draft) readClusterID() string {
	z := d.get(znode.ClusterIDPath)
	if z.Missing {
		return ""
	}

	id, err := znode.DecodeClusterID(z.Path, z.Data)
	if err != nil {
		d.warn("the cluster's id is unknown: %v", err)
		return ""
	}
	return id
}

// randomID returns 16 random bytes, from p.NewUUID if that is set.
func (p *Planner) randomID() (id model.Uuid) {
	if p.NewUUID != nil {
		return p.NewUUID()
	}

	random := p.random
	if random == nil {
		random = rand.Reader
	}
	_, _ = random.Read(id[:]) // never fails
	return id
}
