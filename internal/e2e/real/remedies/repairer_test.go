//go:build real

package remedies_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/testkit/realtest"
	"kstate/internal/testkit/wait"
	"kstate/model"
)

// repairer stages the fault of one row of repairs, and follows the advice through a shell.
type repairer struct {
	*realtest.Prover
	topic       string
	partitions  int32
	acked       []string
	digestLogin string // with which it runs setAcl
}

// adviceReport is what a repairer reads of kstate audit --json.
type adviceReport struct {
	Problems []model.Finding
	Advice   []model.Remedy
}

// shortTimeouts keeps a staged fault from passing for work in progress.
var shortTimeouts = state.Timeouts{StuckAfter: time.Millisecond}

// auditUntil asks again and again, until the report is the one that is wanted.
func (r *repairer) auditUntil(what string, wanted func(*adviceReport) bool) {
	r.T.Helper()
	audit := func(more ...string) string {
		var out strings.Builder
		args := append([]string{"audit", "--ask-brokers", "--limit", "0", "--zookeeper", r.Cluster.Connect()}, more...)
		clitest.Execute(state.WithTimeouts(clitest.Soon(r.T), shortTimeouts), args, strings.NewReader(""), &out, new(strings.Builder))
		return out.String()
	}
	for end := time.Now().Add(clitest.Timeout); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		var report adviceReport
		if json.Unmarshal([]byte(audit("--json")), &report) == nil && report.Problems != nil && wanted(&report) {
			return
		}
	}
	r.T.Fatalf("%s: not within %v\n%s", what, clitest.Timeout, audit())
}

func (r *repairer) waitUntilHealthy() {
	r.T.Helper()
	r.AwaitController()
	r.auditUntil("a healthy cluster", func(report *adviceReport) bool {
		alarm := slices.ContainsFunc(report.Problems, func(f model.Finding) bool { return f.Severity != model.SeverityInfo })
		return !alarm && !slices.ContainsFunc(r.Cluster.IDs(), func(id int32) bool { return !r.InSyncEverywhere(id) })
	})
}

var blank = regexp.MustCompile(`<[A-Z_]+>`)

// repair follows the first remedy that has these words. values are for its blanks, in their order.
func (r *repairer) applyRemedy(words string, values ...string) {
	r.T.Helper()
	var remedy *model.Remedy
	r.auditUntil("the advice to "+words, func(report *adviceReport) bool {
		all := report.Advice
		for _, f := range report.Problems { // those of infos are only there
			all = append(all, f.Fix...)
		}
		for i := range all {
			for remedy = &all[i]; remedy != nil; remedy = remedy.Else {
				if strings.Contains(remedy.Do, words) {
					return true
				}
			}
		}
		return false
	})
	r.T.Log(remedy.Text(""))
	for _, a := range remedy.Order {
		line := a.CommandLine(" --zookeeper " + r.Cluster.Connect())
		if blank.MatchString(line) {
			if argv, err := r.throughShell(line); err == nil || len(values) == 0 {
				r.T.Fatalf("%s runs as %q, or the row has no value for it", line, argv)
			}
			line = blank.ReplaceAllStringFunc(line, func(string) string {
				value := values[0]
				values = values[1:]
				return "'" + value + "'"
			})
		}
		switch {
		case line != "":
			r.runLine(line)
		case a.Kind == model.ActionOther:
			r.T.Fatalf("nobody knows how to %s", a.Do)
		case a.Kind != model.ActionStop:
			r.ByHand(a, a.Do)
		case !r.Down[a.Brokers[0]]:
			r.Stop(a.Brokers[0])
		}
	}
}

// throughShell is the program and the arguments that bash makes of a line.
func (r *repairer) throughShell(line string) ([]string, error) {
	script := ""
	for _, program := range []string{"kstate", "kafka-configs.sh", "zookeeper-shell.sh"} {
		script += fmt.Sprintf("%s() { printf '%%s\\0' %[1]s \"$@\"; }\n", program)
	}
	shell := exec.Command("bash", "-c", script+line)
	shell.Dir = r.T.TempDir()
	out, err := shell.Output()
	return strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"), err
}

func (r *repairer) runLine(line string) {
	r.T.Helper()
	const zookeeperShell = "org.apache.zookeeper.ZooKeeperMain"
	argv, err := r.throughShell(line)
	must(r.T, err)
	switch args := argv[1:]; {
	case argv[0] == "kstate" && args[0] == "replay": // it only tells the cause, which the row has staged
	case argv[0] == "kstate":
		o := clitest.Kstate(r.T, append(args, "--yes", "--audit-log", filepath.Join(r.T.TempDir(), "audit.log"))...)
		if o.Code != clitest.ExitOK {
			err = fmt.Errorf("%s: exit code %d\n%s%s", line, o.Code, o.Out, o.Err)
		}
	case argv[0] == "kafka-configs.sh":
		_, err = r.Jars.Tool(r.T, "", "kafka.admin.ConfigCommand", args...)
	case args[1] == "setAcl":
		typed := fmt.Sprintf("addauth digest %s\n%s\nquit\n", r.digestLogin, strings.Join(args[1:], " "))
		_, err = r.Jars.Tool(r.T, typed, zookeeperShell, "-server", args[0])
	default:
		_, err = r.Jars.Tool(r.T, "", zookeeperShell, append([]string{"-server"}, args...)...)
	}
	must(r.T, err)
}

func (r *repairer) must(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

// create makes the topic, with its first records.
func (r *repairer) createTopic(assignment [][]int32, settings map[string]string) {
	if assignment == nil {
		assignment = [][]int32{{3, 2, 1}}
	}
	if settings == nil {
		settings = map[string]string{"retention.ms": "-1"}
	}
	r.Cluster.CreateTopic(r.topic, assignment, settings)
	r.partitions = int32(len(assignment))
	r.writeRecords()
}

// newClient has no memory of topic ids and leader epochs.
func (r *repairer) newClient(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(r.Cluster.Bootstrap(), ",")...))...)
	must(r.T, err)
	return client
}

// write adds records to each partition. All are older than the default retention: a newer one would keep their segment.
func (r *repairer) writeRecords() {
	r.T.Helper()
	const perPartition, age = 10, 30 * 24 * time.Hour
	var values []string
	for i := range perPartition * int(r.partitions) {
		values = append(values, fmt.Sprint(len(r.acked)+i))
	}
	wait.For(r.T, "writes to "+r.topic, func() bool {
		client := r.newClient(kgo.DisableIdempotentWrite(), kgo.RecordPartitioner(kgo.ManualPartitioner()))
		defer client.Close()
		var records []*kgo.Record
		for i, value := range values {
			records = append(records, &kgo.Record{Topic: r.topic, Partition: int32(i) % r.partitions,
				Key: []byte(value), Value: []byte(value), Timestamp: time.Now().Add(-age)})
		}
		attempt, cancel := context.WithTimeout(r.T.Context(), 3*time.Second)
		defer cancel()
		return client.ProduceSync(attempt, records...).FirstErr() == nil
	})
	r.acked = append(r.acked, values...)
}

// readBack fails unless each acknowledged record is there. No row stages a fault that must cost one.
func (r *repairer) checkRecordsKept() {
	consumer := r.newClient(kgo.ConsumeTopics(r.topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	defer consumer.Close()
	realtest.Consume(clitest.Soon(r.T), r.T, consumer, func(seen map[string]int) bool {
		return !slices.ContainsFunc(r.acked, func(value string) bool { return seen[value] == 0 })
	})
}

func (r *repairer) readZnode(path string) string {
	r.T.Helper()
	data, _, err := r.Cluster.Conn.Get(r.Cluster.Chroot + path)
	must(r.T, err)
	return string(data)
}

// overwrite tells no broker, and returns the old value.
func (r *repairer) overwriteZnode(path, data string) string {
	r.T.Helper()
	old := r.readZnode(path)
	_, err := r.Cluster.Conn.Set(r.Cluster.Chroot+path, []byte(data), -1)
	must(r.T, err)
	return old
}

func (r *repairer) overwriteConfig(pairs string) {
	r.overwriteZnode(model.TopicConfigPath(r.topic), `{"version":1,"config":{`+pairs+`}}`)
}

// editTopic changes the topic's znode, and returns the old value.
func (r *repairer) editTopic(change func(*model.TopicAssignment)) string {
	path := model.TopicPath(r.topic)
	topic, _, err := model.DecodeTopic(path, []byte(r.readZnode(path)))
	must(r.T, err)
	change(&topic)
	return r.overwriteZnode(path, string(model.EncodeTopic(topic)))
}

func (r *repairer) statePath(partition int32) string {
	return model.TopicPartitionStatePath(model.TP(r.topic, partition))
}

// state is the value of a state znode. The first of the ISR leads.
func (r *repairer) state(leaderEpoch int32, isr ...int32) string {
	leader := cmp.Or(append(isr, model.NoLeader)...)
	return fmt.Sprintf(`{"version":1,"controller_epoch":%s,"leader":%d,"leader_epoch":%d,"isr":[%s]}`,
		r.readZnode(model.ControllerEpochPath), leader, leaderEpoch, model.JoinIDs(isr))
}

func (r *repairer) moveController() {
	before := r.readZnode(model.ControllerEpochPath)
	r.RemoveTree(model.ControllerPath)
	wait.For(r.T, "another controller", func() bool { return r.readZnode(model.ControllerEpochPath) != before })
	r.AwaitController()
}
