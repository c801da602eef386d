package cli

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
	. "kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realkafka"
	"kstate/model"
)

// prover is an operator who does to a real cluster what kstate prints, and nothing else.
type prover struct {
	t        *testing.T
	c        *realkafka.Cluster
	jars     *realkafka.Jars
	tools    *realkafka.Toolbox
	admin    *kadm.Client
	down     map[int32]bool
	writers  []*writer
	followed []model.RemedyKind
	flags    []string // for kstate why
	waiting  func()   // lets happen what a remedy waits for
}

// explained is what the prover reads of kstate why --json.
type explained struct {
	Problems []model.Finding
	Causes   []struct{ Fix []model.Remedy }
}

func (p *prover) why(subject string, more ...string) Output {
	return Kstate(p.t, slices.Concat([]string{"why"}, strings.Fields(subject), more, p.flags, []string{"--zookeeper", p.c.Connect()})...)
}

// until asks kstate why again and again, until the answer is the one that is wanted.
func (p *prover) until(what, subject string, wanted func(*explained) bool) {
	p.t.Helper()
	for end := time.Now().Add(Timeout); ; time.Sleep(200 * time.Millisecond) {
		var e explained
		o := p.why(subject, "--json")
		gone := strings.Contains(o.Err, "there is no ")
		if (gone || json.Unmarshal([]byte(o.Out), &e) == nil) && wanted(&e) {
			return
		}
		if time.Now().After(end) {
			o = p.why(subject)
			p.t.Fatalf("%s: not within %v\n%s%s", what, Timeout, o.Out, o.Err)
		}
	}
}

// follow waits until kstate why has a finding and a remedy of these kinds, carries that out, and waits until
// the finding is gone.
func (p *prover) follow(kind model.RemedyKind, finding rules.Kind, subject string) (r model.Remedy) {
	p.t.Helper()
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
	printed := p.why(subject).Out
	p.t.Log(r.Text(""))
	for _, a := range r.Actions() {
		p.carryOut(a, printed)
	}
	for _, w := range p.writers {
		if slices.Contains(r.Loses, w.topic+"-0") {
			w.healed = w.count()
		}
	}
	p.until("the end of "+string(finding), subject, func(e *explained) bool { return rules.First(e.Problems, finding) == nil })
	p.followed = append(p.followed, kind)
	return r
}

// followAdvice carries out the remedy of kstate audit that begins with these words.
func (p *prover) followAdvice(words string, flags ...string) {
	p.t.Helper()
	audit := slices.Concat([]string{"audit", "--limit", "0", "--zookeeper", p.c.Connect()}, flags)
	var report struct{ Advice []model.Remedy }
	if err := json.Unmarshal([]byte(Kstate(p.t, append(audit, "--json")...).Out), &report); err != nil {
		p.t.Fatal(err)
	}
	printed := Kstate(p.t, audit...).Out
	p.t.Log(printed)
	i := slices.IndexFunc(report.Advice, func(r model.Remedy) bool { return strings.HasPrefix(r.Do, words) })
	if i < 0 {
		p.t.Fatalf("no advice to %s", words)
	}
	for _, a := range report.Advice[i].Order {
		p.carryOut(a, printed)
	}
}

// carryOut runs a command as the JSON has it, if that is the one in the text. It only adds the consent.
func (p *prover) carryOut(a model.Action, printed string) {
	p.t.Helper()
	if a.Kind != model.ActionRun {
		p.byHand(a, printed)
		return
	}
	line := strings.Join(a.Argv, " ")
	if !strings.Contains(strings.ReplaceAll(printed, "'", ""), " "+line+"\n") {
		p.t.Fatalf("%q is not printed:\n%s", line, printed)
	}
	switch a.Argv[0] {
	case "kstate":
		o := Kstate(p.t, append(a.Argv[1:], "--yes", "--audit-log", filepath.Join(p.t.TempDir(), "audit.log"))...)
		if o.Code != exitOK && o.Code != exitFound { // some wait for a broker that is down
			p.t.Fatalf("%s: exit code %d\n%s%s", line, o.Code, o.Out, o.Err)
		}
	case "kafka-configs.sh":
		p.configs(strings.Join(a.Argv[1:], " "))
	case "zookeeper-shell.sh":
		args := append([]string{"-server"}, a.Argv[1:]...)
		if out, err := p.jars.Tool(p.t, "", "org.apache.zookeeper.ZooKeeperMain", args...); err != nil { // it would end the toolbox
			p.t.Fatalf("%s: %v\n%s", line, err, out)
		}
	default:
		p.t.Fatalf("nobody knows how to run %s", line)
	}
}

func (p *prover) configs(args string) {
	p.t.Helper()
	if code, out := p.tools.Run("kafka.admin.ConfigCommand", strings.Fields(args)...); code != 0 {
		p.t.Fatalf("kafka-configs.sh %s: exit code %d\n%s", args, code, out)
	}
}

var namedLogs = regexp.MustCompile(`stop the broker, remove (\S+) from its log.dirs and start it again`)

// byHand does what has no command.
func (p *prover) byHand(a model.Action, printed string) {
	p.t.Helper()
	if !strings.Contains(printed, a.Do) {
		p.t.Fatalf("%q is not printed:\n%s", a.Do, printed)
	}
	switch a.Kind {
	case model.ActionWait:
		p.waiting()
		return
	case model.ActionLook, model.ActionSaveLogs:
		return
	}
	for _, id := range a.Brokers {
		switch logs := namedLogs.FindStringSubmatch(a.Do); {
		case logs != nil:
			p.stop(id)
			p.removeData(id, logs[1])
		case a.Kind == model.ActionRestart:
			p.stop(id)
		case a.Kind != model.ActionStart && a.Kind != model.ActionStartEmpty:
			p.t.Fatalf("nobody knows how to %s", a.Do)
		}
		p.start(id)
	}
	if strings.Contains(a.Do, "wait until it is in sync") {
		Await(p.t, "that it is in sync", func() bool { return p.inSyncEverywhere(a.Brokers[0]) })
	}
}

func (p *prover) inSyncEverywhere(id int32, except ...string) bool {
	s, err := realkafka.Snapshot(p.c.Conn, p.c.Chroot)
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

func (p *prover) stop(id int32) {
	p.c.TermBroker(id)
	p.down[id] = true
}

func (p *prover) start(ids ...int32) {
	for _, id := range ids {
		p.c.StartBroker(id)
		delete(p.down, id)
	}
	p.c.WaitBrokers(slices.DeleteFunc(p.c.IDs(), func(id int32) bool { return p.down[id] })...)
}

// removeData removes a directory of a broker that is down, or all its data.
func (p *prover) removeData(id int32, dir string) {
	if err := os.RemoveAll(filepath.Join(p.c.DataDir(id), dir)); err != nil {
		p.t.Fatal(err)
	}
}

func (p *prover) removeTree(path string) {
	children, _, err := p.c.Conn.Children(p.c.Chroot + path)
	for _, name := range children {
		p.removeTree(path + "/" + name)
	}
	if err == nil {
		err = p.c.Conn.Delete(p.c.Chroot+path, -1)
	}
	if err != nil {
		p.t.Fatalf("remove %s: %v", path, err)
	}
}

// awaitForgotten waits until the controller has seen that a topic's znode is gone.
func (p *prover) awaitForgotten(topic string) {
	Await(p.t, "that the controller misses "+topic, func() bool {
		log, _ := os.ReadFile(p.c.LogPath(p.c.ControllerID()))
		return regexp.MustCompile(`deleted topics: \[\w*Set\(` + topic + `\)`).Match(log)
	})
}

// partition0 is the first partition of a topic, as ZooKeeper has it.
func (p *prover) partition0(topic string) (leader int32, isr, replicas []int32) {
	s, _ := realkafka.Snapshot(p.c.Conn, p.c.Chroot)
	st := s.Partitions[topic+"-0"]
	return st.Leader, slices.Sorted(slices.Values(st.ISR)), s.Topics[topic].Partitions["0"]
}

func (p *prover) awaitISR(topic string, want ...int32) {
	p.t.Helper()
	Await(p.t, fmt.Sprint("the ISR ", want, " of ", topic), func() bool { _, isr, _ := p.partition0(topic); return slices.Equal(isr, want) })
}

func (p *prover) awaitReplicas(topic string, want ...int32) {
	p.t.Helper()
	Await(p.t, fmt.Sprint("the replicas ", want, " of ", topic), func() bool { _, _, have := p.partition0(topic); return slices.Equal(have, want) })
}

func (p *prover) reassign(topic string, target ...int32) {
	p.t.Helper()
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(topic, 0, target)
	Await(p.t, "a move of "+topic, func() bool {
		a, err := p.admin.AlterPartitionAssignments(Soon(p.t), move)
		return err == nil && a.Error() == nil
	})
}

// changeLeader waits until all replicas are in sync, and lets another one lead. If there is none, it adds one.
func (p *prover) changeLeader(topic string) {
	p.t.Helper()
	_, _, replicas := p.partition0(topic)
	p.awaitISR(topic, slices.Sorted(slices.Values(replicas))...)
	leader, _, _ := p.partition0(topic)
	target := model.Without(replicas, []int32{leader})
	if len(target) == 0 {
		target = model.Without(p.c.IDs(), replicas)[:1]
	}
	target = append(target, leader)
	p.reassign(topic, target...)
	p.awaitReplicas(topic, target...)
	Await(p.t, "another leader of "+topic, func() bool {
		_, _ = p.admin.ElectLeaders(Soon(p.t), kadm.ElectPreferredReplica, kadm.TopicsSet{topic: {0: {}}}) // the leader shows whether it worked
		now, _, _ := p.partition0(topic)
		return now == target[0]
	})
}

// holds checks a topic after a remedy, and then deletes it.
func (p *prover) holds(w *writer, r model.Remedy) {
	p.t.Helper()
	w.succeeds()
	p.changeLeader(w.topic)
	w.succeeds()
	w.checkLosses(&r)
	p.c.Put(model.DeleteTopicPath(w.topic), "")
	Await(p.t, "the deletion of "+w.topic, func() bool {
		there, _, err := p.c.Conn.Exists(p.c.Chroot + model.DeleteTopicPath(w.topic))
		return err == nil && !there
	})
}

// awaitController returns when the controller has started and handled all earlier events: only then does it
// remove a request for no elections.
func (p *prover) awaitController() {
	p.c.Put(model.PreferredReplicaElectionPath, string(model.EncodePreferredReplicaElection(nil)))
	Await(p.t, "that the controller has caught up", func() bool {
		there, _, err := p.c.Conn.Exists(p.c.Chroot + model.PreferredReplicaElectionPath)
		return err == nil && !there
	})
}
