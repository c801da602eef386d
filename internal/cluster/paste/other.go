package paste

import (
	"fmt"
	"regexp"
	"strings"
)

// An otherOutput describes a kind of tool output that users may mistakenly supply as a cluster
// description. Recognizing it lets kstate tell them what to do instead.
type otherOutput struct {
	name   string // completes the sentence "this is ..."
	advice string
	signs  []string // a line that contains any of these comes from this kind of output
}

const defaultAdvice = "Pass the output of kafka-topics --bootstrap-server HOST:PORT --describe, or a file from kstate export --zookeeper HOST:PORT --out FILE"

// The kinds of output that can be JSON. See otherJSON.
var (
	planOutput = &otherOutput{
		name:   "a plan",
		advice: "kstate reassign reads one with --reassignment-json-file, kstate elect run with --path-to-json-file",
	}
	znodeOutput = &otherOutput{
		name:   "the output of zkCli or zookeeper-shell, with one znode at a time",
		advice: defaultAdvice,
		signs:  []string{"cZxid = ", "WatchedEvent state:", "[zk: ", "Welcome to ZooKeeper!"},
	}
	logDirsOutput = &otherOutput{
		name:   "the output of kafka-log-dirs",
		advice: "It has no leaders and no ISR. To find failed log directories, run kstate audit --zookeeper HOST:PORT",
		signs:  []string{"Querying brokers for log directories", `"logDirs"`},
	}
)

// otherOutputs lists the kinds of output that a single line can identify.
var otherOutputs = []*otherOutput{
	znodeOutput,
	logDirsOutput,
	{
		name:   "the output of kafka-consumer-groups",
		advice: defaultAdvice,
		signs:  []string{"CURRENT-OFFSET", "COORDINATOR (ID)"},
	},
	{
		name:   "the output of kafka-configs",
		advice: defaultAdvice,
		// Without its first letter, "onfigs" matches both "Configs" and "configs".
		signs: []string{"onfigs for topic ", "onfigs for broker", " sensitive=false synonyms="},
	},
	{
		name:   "the output of kafka-reassign-partitions --verify or --list",
		advice: "To see why a reassignment waits, run kstate reassign --list --zookeeper HOST:PORT",
		signs:  []string{"Status of partition reassignment", "Current partition reassignments:"},
	},
	{
		name:   "the output of kafka-metadata-quorum",
		advice: "To follow a migration to KRaft, run kstate migrate status --zookeeper HOST:PORT",
		signs:  []string{"CurrentVoters:", "LastCaughtUpTimestamp"},
	},
	{
		name:   "the output of kafka-broker-api-versions",
		advice: defaultAdvice,
		signs:  []string{"[usable: "},
	},
	{
		name:   "the output of kafka-acls",
		advice: defaultAdvice,
		signs:  []string{"Current ACLs for resource"},
	},
	{
		name:   "the status of a ZooKeeper server",
		advice: defaultAdvice,
		signs:  []string{"Zookeeper version: ", "zk_server_state", "Sessions with Ephemerals"},
	},
	{
		name:   "a Kafka log",
		advice: "Read it with kstate replay FILE",
		signs:  []string{"(state.change.logger)", "(kafka.controller.", "(kafka.server.", "(kafka.cluster."},
	},
}

var (
	// znodeStart matches the start of one znode's data, such as `{"version":1,"brokerid"`.
	znodeStart = regexp.MustCompile(`^\s*\{\s*("version":\s*\d+,\s*)?"(` +
		`controller_epoch|brokerid|listener_security_protocol_map|features|jmx_port|` +
		`removing_replicas|topic_id|partitions"\s*:\s*\{)`)

	// planStart matches the start of a reassignment or election plan, such as `{"partitions":[`.
	planStart = regexp.MustCompile(`^\s*\{\s*("version":\s*\d+,\s*)?"partitions"\s*:\s*\[`)

	// logDirsStart matches the start of kafka-log-dirs output, such as `{"brokers":[{"broker"`.
	logDirsStart = regexp.MustCompile(`^\s*\{\s*("version"\s*:\s*\d+,\s*)?"brokers"\s*:\s*\[\s*\{\s*"(broker|logDirs)"`)
)

// refusal returns the error for a paste that has this kind of output instead of a cluster.
func (o *otherOutput) refusal() error {
	return fmt.Errorf("this is %s, which kstate cannot load as a cluster. %s", o.name, o.advice)
}

// otherJSON identifies an unsupported JSON document from its first bytes. It returns nil if it
// doesn't recognize the document.
func otherJSON(head []byte) *otherOutput {
	switch {
	case znodeStart.Match(head):
		return znodeOutput
	case planStart.Match(head):
		return planOutput
	case logDirsStart.Match(head):
		return logDirsOutput
	}
	return nil
}

// otherLine returns the kind of unsupported output that line comes from, or nil if it doesn't
// recognize the line.
func otherLine(line string) *otherOutput {
	for _, o := range otherOutputs {
		for _, sign := range o.signs {
			if strings.Contains(line, sign) {
				return o
			}
		}
	}
	return nil
}

// looksForOther reports whether p should keep scanning for unsupported tool output. The scan
// normally ends at the first match, but continues after a reassignment or election plan. A plan
// says nothing about the cluster's health, so any other kind of output takes precedence.
func (p *parser) looksForOther() bool { return p.other == nil || p.other == planOutput }

// recordOther remembers that the current line is output of kind o, which may be nil.
func (p *parser) recordOther(o *otherOutput) {
	if o != nil && p.looksForOther() {
		p.other = o
		p.otherLineNumber = p.lineNumber
	}
}
