package cli

import (
	"fmt"
	"path/filepath"
	"regexp"
	"testing"
)

// kstate understands the command lines that people type from habit, including those of Kafka's own
// tools. The cluster has the topics jobs, rest and -x.
func TestKafkaToolSyntaxAndTyposAreUnderstood(t *testing.T) {
	tree := writeThreeTopicTree(t)
	const plan = `{"partitions":[{"topic":"jobs","partition":0,"replicas":[%s]}]}`
	// The whole output of kafka-reassign-partitions --generate, copied along with the next shell prompt.
	generated := "Current partition replica assignment\n" + fmt.Sprintf(plan, "2,1") + "\n\n" +
		"Proposed partition reassignment configuration\n" + fmt.Sprintf(plan, "1") + "\n$ "

	tests := []struct {
		name, stdin, line      string
		wantExit               int
		wantStdout, wantStderr string
	}{
		{
			name: "partition with a leading dash", line: "why partition -x:0",
			wantExit: exitOK, wantStdout: "-x-0 is online",
		},
		{
			name: "replica named by flags", line: "why replica --topic=-x --partition 0 --broker 2",
			wantExit: exitOK, wantStdout: "-x-0 replica on broker 2",
		},
		{
			name: "topic with a leading dash", line: "why topic -x",
			wantExit: exitOK, wantStdout: "-x-0 is led by broker 1",
		},
		{
			name: "partition without its number", line: "why partition --topic jobs",
			wantExit: exitUsage, wantStderr: "Pass one TOPIC-PARTITION, or --topic and --partition",
		},
		{
			name: "long flag with one dash", line: "why topic jobs -json",
			wantExit: exitUsage, wantStderr: "did you mean --json?",
		},
		{
			name: "topic list with a typo", line: "topics --topic jobs,Rest --describe",
			wantExit:   exitOK,
			wantStdout: "Topic: jobs",
			wantStderr: "no topic matches --topic Rest; did you mean rest?",
		},
		{
			name: "under min ISR", line: "topics --describe --under-min-isr-partitions",
			wantExit:   exitOK,
			wantStdout: "Partition: 1\tLeader: 1",
			wantStderr: "assumes that min.insync.replicas is 1",
		},
		{
			name: "at min ISR", line: "topics --describe --at-min-isr-partitions",
			wantExit: exitOK, wantStdout: "jobs\tPartition: 0",
		},
		{
			name: "topics with overrides", line: "topics --describe --topics-with-overrides",
			wantExit: exitOK, wantStdout: "Configs: min.insync.replicas=2",
		},
		{
			name: "altering a config needs Kafka's tool", line: "topics --alter --topic jobs --config a=b",
			wantExit: exitUsage, wantStderr: "kafka-configs --alter",
		},
		{
			name:     "misspelled topic config",
			line:     "topics --create --topic n --partitions 1 --replication-factor 1 --config retension.ms=1 --dry-run",
			wantExit: exitError, wantStderr: "did you mean retention.ms?",
		},
		{
			name:     "election of all partitions",
			line:     "elect run --election-type PREFERRED --all-topic-partitions --dry-run",
			wantExit: exitOK, wantStdout: "3 leaders will change",
		},
		{
			name:     "election from a file",
			stdin:    `{"partitions":[{"topic":"jobs","partition":0},{"topic":"-x","partition":0}]}`,
			line:     "elect run --election-type preferred --path-to-json-file - --dry-run",
			wantExit: exitOK, wantStdout: "2 leaders will change",
		},
		{
			name:     "election of an unknown partition",
			stdin:    `{"partitions":[{"topic":"jobs","partition":7}]}`,
			line:     "elect run --election-type preferred --path-to-json-file - --dry-run",
			wantExit: exitError, wantStderr: "there is no partition jobs-7",
		},
		{
			name:     "empty election file",
			stdin:    `{"partitions":[]}`,
			line:     "elect run --election-type preferred --path-to-json-file - --dry-run",
			wantExit: exitError, wantStderr: "it lists no partition",
		},
		{
			name:     "stdin is also needed for the prompt",
			stdin:    `{"partitions":[{"topic":"jobs","partition":0}]}`,
			line:     "elect run --election-type preferred --path-to-json-file -",
			wantExit: exitUsage, wantStderr: "you cannot confirm",
		},
		{
			name:     "output of --generate",
			stdin:    generated,
			line:     "reassign --execute --reassignment-json-file - --dry-run",
			wantExit: exitOK, wantStdout: `"replicas":[1]`, wantStderr: "using its proposed plan",
		},
		{
			name: "log directories need Kafka's tool", line: "reassign --execute --replica-alter-log-dirs-throttle 5",
			wantExit: exitUsage, wantStderr: "kafka-reassign-partitions does",
		},
		{
			name: "replicas in brackets", line: "reassign --topic jobs --partition 0 --replicas [1,2] --dry-run",
			wantExit: exitOK, wantStdout: `"replicas":[1,2]`,
		},
		{
			name: "misspelled override", line: "state --override min.insync.replica=2",
			wantExit: exitOK, wantStderr: "did you mean min.insync.replicas?",
		},
		{
			name:     "misspelled property",
			stdin:    "broker.id=1\nunclean.leader.election.enabled=true",
			line:     "state --properties -",
			wantExit: exitOK, wantStderr: "did you mean unclean.leader.election.enable?",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := runWithStdin(t, tt.stdin, tt.line+" --tree", tree)
			got.wantExit(tt.wantExit).wantInStdout(tt.wantStdout).wantInStderr(tt.wantStderr)
		})
	}
}

// The wording of errors from Go's standard library means little to a Kafka operator.
func TestErrorsAvoidGoJargon(t *testing.T) {
	tree := writeThreeTopicTree(t)
	missing := filepath.Join(t.TempDir(), "no", "such")
	goJargon := regexp.MustCompile(`strconv|json: |Go (struct|value)|invalid character|` +
		`(open|stat|read|mkdir) /|error parsing|\bEOF\b|parsing time`)

	tests := []struct{ line, stdin string }{
		{line: "failover --steps -", stdin: "x"},
		{line: "failover --steps -", stdin: `{"steps":5}`},
		{line: "failover --steps -"},
		{line: "export --out " + missing},
		{line: "bundle --out - --journal " + missing},
		{line: "topics list --topic a["},
		{line: "reassign --dry-run --reassignment-json-file -", stdin: "{x"},
	}
	for _, tt := range tests {
		got := runWithStdin(t, tt.stdin, tt.line+" --tree", tree).wantExitOtherThan(exitOK)
		if jargon := goJargon.FindString(got.stderr); jargon != "" {
			got.errorf("got Go's wording %q in the error", jargon)
		}
	}
}
