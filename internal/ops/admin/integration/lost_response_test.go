package integration_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/diagnose/leaders"
	"kstate/internal/lab"
	"kstate/internal/ops/admin"
	"kstate/internal/testkit/labtest"
	"kstate/internal/testkit/rounds"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// outage is what follows the cut of the link.
type outage string

const (
	linkReturns    outage = "returns"
	sessionExpires outage = "expires"
	linkStaysDown  outage = "stays down"
)

// interruptedChanges are for a lab in which broker 2 leads t-0 and t-1 in place of broker 1.
var interruptedChanges = []model.Command{
	model.CreateTopic{Topic: "new", Partitions: 2, ReplicationFactor: 2},
	model.AddPartitions{Topic: "t", Total: 3},
	model.DeleteTopic{Topic: "t"},
	model.Reassign{TopicPartition: model.TP("t", 0), Target: []int32{2, 3}},
	model.RunElection{Strategy: model.PreferredStrategy},
	model.MoveLeaders{Goal: model.DrainLeaders, Brokers: []int32{1}},
	model.MoveController{},
}

func TestLostResponsesGetATrueOutcome(t *testing.T) {
	t.Parallel()
	var running sync.WaitGroup
	slots := make(chan struct{}, 3*len(interruptedChanges)) // a round mostly waits
	for seed := range rounds.Of(3, 12) * len(interruptedChanges) {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		change := interruptedChanges[seed%len(interruptedChanges)]
		pass := seed / len(interruptedChanges)
		arrives := pass%2 == 0
		then := []outage{linkReturns, linkReturns, sessionExpires, linkStaysDown}[random.IntN(4)]
		if pass == 0 { // each change once with a controller that finishes during the outage
			then = linkReturns
		}
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(fmt.Sprintf("%d %T arrives=%t %s", seed, change, arrives, then), func(t *testing.T) { loseResponse(t, change, arrives, then) })
		})
	}
	running.Wait()
}

// hookedListener calls a function before it hands a connection to its server.
type hookedListener struct {
	net.Listener
	onAccept func()
}

func (l hookedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil {
		l.onAccept()
	}
	return conn, err
}

// connectThroughLink connects to a lab through a server of its own. The outage begins before that server sees the first
// attempt to reconnect, so the client cannot get ahead of it.
func connectThroughLink(t *testing.T, d *labtest.Lab, then outage) (*admin.Administrator, *server.Server) {
	store := d.Cluster().Store()
	link := server.NewServer(store, server.ServerOptions{})
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { link.Close() })
	var session atomic.Int64 // set once the client has connected
	go link.Serve(hookedListener{listener, func() {
		id := session.Swap(0)
		if id == 0 {
			return
		}
		link.PartitionSession(id)
		if then == sessionExpires {
			store.Expire(id)
		}
		if then != linkStaysDown {
			time.AfterFunc(300*time.Millisecond, func() { link.HealSession(id) })
		}
	}})
	a := &admin.Administrator{Ctx: t.Context()}
	if err := a.Connect(zkwatch.Options{Servers: listener.Addr().String(), SessionTimeout: 4 * time.Second}, admin.Settings{}, false); err != nil {
		t.Fatal(err)
	}
	session.Store(a.Conn.State().SessionID)
	t.TempDir() // the first call registers the removal, which on Windows must follow the closing of the audit log
	t.Cleanup(a.Close)
	a.Planner.Pace = leaders.Pace{BatchSize: 1}
	return a, link
}

var labsStarted atomic.Int32

// startUnbalancedLab starts the lab of interruptedChanges. It has a cluster id of its own, because parallel tests
// save their earlier orders in one state directory.
func startUnbalancedLab(t *testing.T) *labtest.Lab {
	d := labtest.Start(t, lab.Options{Brokers: 3, SessionTimeout: labtest.Timeout, ClusterID: fmt.Sprint("lab-", labsStarted.Add(1)),
		Topics: []model.CreateTopic{{Topic: "t", Assignment: [][]int32{{1, 2}, {1, 2}}}}})
	d.Online(2, 4)
	d.Cut(1)
	d.Back(1)
	d.Await("broker 1 is in sync", func(*model.Frame) bool {
		return len(d.State(model.TP("t", 0)).ISR) == 2 && len(d.State(model.TP("t", 1)).ISR) == 2
	})
	return d
}

func planOperation(t *testing.T, a *admin.Administrator, change model.Command) *admin.Operation {
	planned, err := a.Plan(change)
	if err != nil {
		t.Fatal(err)
	}
	return planned.(*admin.Operation)
}

func runOptions(t *testing.T, timeout time.Duration, wrote func()) admin.RunOptions {
	return admin.RunOptions{AuditLog: filepath.Join(t.TempDir(), "audit.log"), Timeout: timeout,
		Show: func(*model.Plan) error { return nil }, Wrote: wrote, Report: func(admin.Progress) {}}
}

func TestALinkThatDiesAfterTheWriteLeavesTheOutcomeUnknown(t *testing.T) {
	t.Parallel()
	for _, change := range []model.Command{model.DeleteTopic{Topic: "t"}, model.RunElection{Strategy: model.PreferredStrategy}} {
		t.Run(fmt.Sprintf("%T", change), func(t *testing.T) {
			t.Parallel()
			a, link := connectThroughLink(t, startUnbalancedLab(t), linkStaysDown)
			cut := func() { link.PartitionSession(a.Conn.State().SessionID) }
			_, err := planOperation(t, a, change).Run(runOptions(t, 2*time.Second, cut))
			_, unknown := errors.AsType[*source.UnknownError](err)
			if !unknown || strings.Contains(err.Error(), "not finished") {
				t.Errorf("unknown: %t, error: %v", unknown, err)
			}
		})
	}
}

// expiringSource fails the reads that follow a step, as if each session ended and was replaced at once.
type expiringSource struct{ admin.Source }

func (s expiringSource) Do(call *model.Call) model.Result {
	if call.Purpose == "follow" {
		return model.Result{Code: model.CodeSessionExpired}
	}
	return s.Source.Do(call)
}

func TestANewSessionIsNoEvidenceThatAStepIsUnfinished(t *testing.T) {
	a, _ := connectThroughLink(t, startUnbalancedLab(t), linkReturns)
	a.Planner.Source = expiringSource{a.Planner.Source}
	op := planOperation(t, a, model.RunElection{Strategy: model.PreferredStrategy})
	_, err := op.Run(runOptions(t, 100*time.Millisecond, func() {}))
	_, unknown := errors.AsType[*source.UnknownError](err)
	if !unknown || !strings.Contains(err.Error(), "the outcome is unknown") {
		t.Errorf("unknown: %t, error: %v", unknown, err)
	}
}

func TestALostLaterStepDoesNotDenyTheEarlierOnes(t *testing.T) {
	d := startUnbalancedLab(t)
	a, _ := connectThroughLink(t, d, linkReturns)
	election := model.Op{Kind: model.OpCreate, Path: model.PreferredReplicaElectionPath}
	loseNext := func() { d.Cluster().DropConnectionAt(a.Conn.State().SessionID, election, false) }
	_, err := planOperation(t, a, model.RunElection{Strategy: model.PreferredStrategy}).Run(runOptions(t, labtest.Timeout, loseNext))
	if text := fmt.Sprint(err); strings.Contains(text, "nothing was written") || !strings.Contains(text, "this step was not written") {
		t.Errorf("error: %v", err)
	}
}

func loseResponse(t *testing.T, change model.Command, arrives bool, then outage) {
	d := startUnbalancedLab(t)
	a, _ := connectThroughLink(t, d, then)
	op := planOperation(t, a, change)
	writes := op.Plan().Writes
	first := slices.IndexFunc(writes, func(w model.PlannedWrite) bool { return w.Op.Kind.Writes() })
	d.Cluster().DropConnectionAt(a.Conn.State().SessionID, writes[first].Op, arrives)

	wrote := false
	opt := runOptions(t, labtest.Timeout, func() { wrote = true })
	if then == linkStaysDown {
		opt.Timeout = 100 * time.Millisecond
	}
	_, err := op.Run(opt)
	data, _ := os.ReadFile(opt.AuditLog)
	log := strings.Split(string(data), "\n")
	_, unknown := errors.AsType[*source.UnknownError](err)
	_, movesController := change.(model.MoveController)
	mayBeUnknown := then == linkStaysDown || (movesController && then == sessionExpires) // the lab's controller is a kstate

	var recorded string
	switch {
	case unknown && mayBeUnknown && strings.HasPrefix(op.StatusCommand(), "kstate "):
		recorded = "whether the change was written"
	case arrives && wrote && err == nil:
		recorded = `"outcome":"written"`
	case !arrives && !wrote && !unknown && strings.Contains(fmt.Sprint(err), "nothing was written"):
		recorded = "nothing was written"
	default:
		t.Fatalf("wrote: %t, unknown: %t, error: %v", wrote, unknown, err)
	}
	sentAgain := !wrote && len(log) != 3
	if sentAgain || !strings.Contains(log[1], recorded) {
		t.Errorf("error: %v\nthe audit log should have one write, with %q:\n%s", err, recorded, data)
	}
}
