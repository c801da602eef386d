//go:build real

package realtest

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// Prover is an operator who does to a real cluster what kstate prints, and nothing else.
type Prover struct {
	T        *testing.T
	Cluster  *realkafka.Cluster
	Jars     *realkafka.Jars
	Tools    *realkafka.Toolbox
	Admin    *kadm.Client
	Down     map[int32]bool
	writers  []*Writer
	Followed []model.RemedyKind
	Flags    []string // for kstate why
	Waiting  func()   // lets happen what a remedy waits for
}

// explained is what the prover reads of kstate why --json.
type explained struct {
	Problems []model.Finding
	Causes   []struct{ Fix []model.Remedy }
}

func (p *Prover) Why(subject string, more ...string) clitest.Output {
	return clitest.Kstate(p.T, slices.Concat([]string{"why"}, strings.Fields(subject), more, p.Flags, []string{"--zookeeper", p.Cluster.Connect()})...)
}

// until asks kstate why again and again, until the answer is the one that is wanted.
func (p *Prover) until(what, subject string, wanted func(*explained) bool) {
	p.T.Helper()
	for end := time.Now().Add(clitest.Timeout); ; time.Sleep(200 * time.Millisecond) {
		var e explained
		o := p.Why(subject, "--json")
		gone := strings.Contains(o.Err, "there is no ")
		if (gone || json.Unmarshal([]byte(o.Out), &e) == nil) && wanted(&e) {
			return
		}
		if time.Now().After(end) {
			o = p.Why(subject)
			p.T.Fatalf("%s: not within %v\n%s%s", what, clitest.Timeout, o.Out, o.Err)
		}
	}
}

// Follow waits until kstate why has a finding and a remedy of these kinds, carries that out, and waits until
// the finding is gone.
func (p *Prover) Follow(kind model.RemedyKind, finding rules.Kind, subject string) (r model.Remedy) {
	p.T.Helper()
	p.until("a remedy "+string(kind), subject, func(e *explained) bool {
		for _, cause := range e.Causes {
			for _, fix := range cause.Fix {
				for x := &fix; x != nil; x = x.Else {
					if x.Kind == kind {
						r = *x
						return rules.First(e.Problems, finding) != nil
					}
				}
			}
		}
		return false
	})
	printed := p.Why(subject).Out
	p.T.Log(r.Text(""))
	for _, a := range r.Actions() {
		p.carryOut(a, printed)
	}
	for _, w := range p.writers {
		if slices.Contains(r.Loses, w.Topic+"-0") {
			w.healed = w.Count()
		}
	}
	p.until("the end of "+string(finding), subject, func(e *explained) bool { return rules.First(e.Problems, finding) == nil })
	p.Followed = append(p.Followed, kind)
	return r
}

// FollowAdvice carries out the remedy of kstate audit that begins with these words, after its condition if it has one.
func (p *Prover) FollowAdvice(words string, flags ...string) {
	p.T.Helper()
	audit := slices.Concat([]string{"audit", "--limit", "0", "--zookeeper", p.Cluster.Connect()}, flags)
	var report struct{ Advice []model.Remedy }
	if err := json.Unmarshal([]byte(clitest.Kstate(p.T, append(audit, "--json")...).Out), &report); err != nil {
		p.T.Fatal(err)
	}
	printed := clitest.Kstate(p.T, audit...).Out
	p.T.Log(printed)
	i := slices.IndexFunc(report.Advice, func(r model.Remedy) bool {
		withoutCondition := strings.TrimPrefix(r.Do, r.If+", ")
		return strings.HasPrefix(r.Do, words) || strings.HasPrefix(withoutCondition, words)
	})
	if i < 0 {
		p.T.Fatalf("no advice to %s", words)
	}
	for _, a := range report.Advice[i].Order {
		p.carryOut(a, printed)
	}
}

// carryOut runs a command as the JSON has it, if that is the one in the text. It only adds the consent.
func (p *Prover) carryOut(a model.Action, printed string) {
	p.T.Helper()
	if a.Kind != model.ActionRun {
		p.ByHand(a, printed)
		return
	}
	line := strings.Join(a.Argv, " ")
	if !strings.Contains(strings.ReplaceAll(printed, "'", ""), " "+line+"\n") {
		p.T.Fatalf("%q is not printed:\n%s", line, printed)
	}
	switch a.Argv[0] {
	case "kstate":
		o := clitest.Kstate(p.T, append(a.Argv[1:], "--yes", "--audit-log", filepath.Join(p.T.TempDir(), "audit.log"))...)
		if o.Code != clitest.ExitOK && o.Code != clitest.ExitFound { // some wait for a broker that is down
			p.T.Fatalf("%s: exit code %d\n%s%s", line, o.Code, o.Out, o.Err)
		}
	case "kafka-configs.sh":
		p.Configs(strings.Join(a.Argv[1:], " "))
	case "zookeeper-shell.sh":
		args := append([]string{"-server"}, a.Argv[1:]...)
		if out, err := p.Jars.Tool(p.T, "", "org.apache.zookeeper.ZooKeeperMain", args...); err != nil { // it would end the toolbox
			p.T.Fatalf("%s: %v\n%s", line, err, out)
		}
	default:
		p.T.Fatalf("nobody knows how to run %s", line)
	}
}

func (p *Prover) Configs(args string) {
	p.T.Helper()
	if code, out := p.Tools.Run("kafka.admin.ConfigCommand", strings.Fields(args)...); code != 0 {
		p.T.Fatalf("kafka-configs.sh %s: exit code %d\n%s", args, code, out)
	}
}

var namedLogs = regexp.MustCompile(`stop the broker, remove (\S+) from its log.dirs and start it again`)

// ByHand does what has no command.
func (p *Prover) ByHand(a model.Action, printed string) {
	p.T.Helper()
	if !strings.Contains(printed, a.Do) {
		p.T.Fatalf("%q is not printed:\n%s", a.Do, printed)
	}
	switch a.Kind {
	case model.ActionWait:
		p.Waiting()
		return
	case model.ActionLook, model.ActionSaveLogs:
		return
	}
	for _, id := range a.Brokers {
		switch logs := namedLogs.FindStringSubmatch(a.Do); {
		case logs != nil:
			p.Stop(id)
			p.RemoveData(id, logs[1])
		case a.Kind == model.ActionRestart:
			p.Stop(id)
		case a.Kind != model.ActionStart && a.Kind != model.ActionStartEmpty:
			p.T.Fatalf("nobody knows how to %s", a.Do)
		}
		p.Start(id)
	}
	if strings.Contains(a.Do, "wait until it is in sync") {
		wait.For(p.T, "that it is in sync", func() bool { return p.InSyncEverywhere(a.Brokers[0]) })
	}
}

func (p *Prover) InSyncEverywhere(id int32, except ...string) bool {
	s, err := realkafka.Snapshot(p.Cluster.Conn, p.Cluster.Chroot)
	for topic, a := range s.Topics {
		if slices.Contains(except, topic) {
			continue
		}
		if slices.Contains(a.Partitions["0"], id) && !slices.Contains(s.Partitions[topic+"-0"].ISR, id) {
			return false
		}
	}
	return err == nil
}

func (p *Prover) Stop(id int32) {
	p.Cluster.TermBroker(id)
	p.Down[id] = true
}

func (p *Prover) Start(ids ...int32) {
	for _, id := range ids {
		p.Cluster.StartBroker(id)
		delete(p.Down, id)
	}
	p.Cluster.WaitBrokers(slices.DeleteFunc(p.Cluster.IDs(), func(id int32) bool { return p.Down[id] })...)
}

// RemoveData removes a directory of a broker that is down, or all its data.
func (p *Prover) RemoveData(id int32, dir string) {
	if err := os.RemoveAll(filepath.Join(p.Cluster.DataDir(id), dir)); err != nil {
		p.T.Fatal(err)
	}
}

func (p *Prover) RemoveTree(path string) {
	children, _, err := p.Cluster.Conn.Children(p.Cluster.Chroot + path)
	for _, name := range children {
		p.RemoveTree(path + "/" + name)
	}
	if err == nil {
		err = p.Cluster.Conn.Delete(p.Cluster.Chroot+path, -1)
	}
	if err != nil {
		p.T.Fatalf("remove %s: %v", path, err)
	}
}

// AwaitForgotten waits until the controller has seen that a topic's znode is gone.
func (p *Prover) AwaitForgotten(topic string) {
	wait.For(p.T, "that the controller misses "+topic, func() bool {
		log, _ := os.ReadFile(p.Cluster.LogPath(p.Cluster.ControllerID()))
		return regexp.MustCompile(`deleted topics: \[\w*Set\(` + topic + `\)`).Match(log)
	})
}

// Partition0 is the first partition of a topic, as ZooKeeper has it.
func (p *Prover) Partition0(topic string) (leader int32, isr, replicas []int32) {
	s, _ := realkafka.Snapshot(p.Cluster.Conn, p.Cluster.Chroot)
	st := s.Partitions[topic+"-0"]
	return st.Leader, slices.Sorted(slices.Values(st.ISR)), s.Topics[topic].Partitions["0"]
}

func (p *Prover) AwaitISR(topic string, want ...int32) {
	p.T.Helper()
	wait.For(p.T, fmt.Sprint("the ISR ", want, " of ", topic), func() bool { _, isr, _ := p.Partition0(topic); return slices.Equal(isr, want) })
}

func (p *Prover) AwaitReplicas(topic string, want ...int32) {
	p.T.Helper()
	wait.For(p.T, fmt.Sprint("the replicas ", want, " of ", topic), func() bool { _, _, have := p.Partition0(topic); return slices.Equal(have, want) })
}

func (p *Prover) Reassign(topic string, target ...int32) {
	p.T.Helper()
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(topic, 0, target)
	wait.For(p.T, "a move of "+topic, func() bool {
		a, err := p.Admin.AlterPartitionAssignments(clitest.Soon(p.T), move)
		return err == nil && a.Error() == nil
	})
}

// ChangeLeader waits until all replicas are in sync, and lets another one lead. If there is none, it adds one.
func (p *Prover) ChangeLeader(topic string) {
	p.T.Helper()
	_, _, replicas := p.Partition0(topic)
	p.AwaitISR(topic, slices.Sorted(slices.Values(replicas))...)
	leader, _, _ := p.Partition0(topic)
	target := model.Without(replicas, []int32{leader})
	if len(target) == 0 {
		target = model.Without(p.Cluster.IDs(), replicas)[:1]
	}
	target = append(target, leader)
	p.Reassign(topic, target...)
	p.AwaitReplicas(topic, target...)
	wait.For(p.T, "another leader of "+topic, func() bool {
		_, _ = p.Admin.ElectLeaders(clitest.Soon(p.T), kadm.ElectPreferredReplica, kadm.TopicsSet{topic: {0: {}}}) // the leader shows whether it worked
		now, _, _ := p.Partition0(topic)
		return now == target[0]
	})
}

// Holds checks a topic after a remedy, and then deletes it.
func (p *Prover) Holds(w *Writer, r model.Remedy) {
	p.T.Helper()
	w.Succeeds()
	p.ChangeLeader(w.Topic)
	w.Succeeds()
	w.CheckLosses(&r)
	p.Cluster.Put(model.DeleteTopicPath(w.Topic), "")
	wait.For(p.T, "the deletion of "+w.Topic, func() bool {
		there, _, err := p.Cluster.Conn.Exists(p.Cluster.Chroot + model.DeleteTopicPath(w.Topic))
		return err == nil && !there
	})
}

// AwaitController returns when the controller has started and handled all earlier events: only then does it
// remove a request for no elections.
func (p *Prover) AwaitController() {
	p.Cluster.Put(model.PreferredReplicaElectionPath, string(model.EncodePreferredReplicaElection(nil)))
	wait.For(p.T, "that the controller has caught up", func() bool {
		there, _, err := p.Cluster.Conn.Exists(p.Cluster.Chroot + model.PreferredReplicaElectionPath)
		return err == nil && !there
	})
}
