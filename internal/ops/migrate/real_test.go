//go:build real

package migrate

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/realkafka"
)

// Check must predict the outcome that Kafka's own migration classes reach on randomly damaged
// clusters. testdata/Migration.java runs those classes on each snapshot in a directory, and prints
// a line for each that starts with the file's name and the outcome.
func TestRealMigrationClasses(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	dir := t.TempDir()

	predictions := map[string]prediction{} // by the name of the snapshot's file
	for seed := range uint64(150) {
		name := fmt.Sprintf("seed-%d.json", seed)
		changes := randomChanges(seed)
		data := healthyClusterJSON(t, changes...)
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
		predictions[name] = prediction{changes: changes, report: Check(mustParseSnapshot(t, data), Inputs{})}
	}

	out, err := jars.Tool(t, "", "testdata/Migration.java", dir)
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(out), "\n")
	if len(lines) != len(predictions) {
		t.Fatalf("got %d lines from Kafka, want one for each of %d snapshots", len(lines), len(predictions))
	}
	for _, line := range lines {
		name, kafkaResult, _ := strings.Cut(line, " ")
		kafkaOutcome, _, _ := strings.Cut(kafkaResult, " ")

		predicted, ok := predictions[name]
		if !ok {
			t.Errorf("Kafka's line %q names no snapshot", line)
			continue
		}
		if predicted.hasDuplicateTopicID() {
			continue // unpredictable: KRaft keeps the topic that comes last in a hash table
		}
		if string(predicted.report.Outcome) != kafkaOutcome {
			t.Errorf("%s: outcome = %s, want Kafka's %s\nchanges: %q\nreport: %+v",
				name, predicted.report.Outcome, kafkaResult, predicted.changes, predicted.report)
		}
	}
}

// A prediction is Check's report on the healthy cluster with some changes.
type prediction struct {
	changes []string
	report  *Report
}

func (p prediction) hasDuplicateTopicID() bool {
	return slices.ContainsFunc(p.report.Findings, func(f Finding) bool { return f.Kind == "duplicate-topic-id" })
}

// randomChanges returns one to three changes, each of the form "PATH DATA".
func randomChanges(seed uint64) []string {
	g := changeGenerator{rand.New(rand.NewPCG(seed, 1))}
	var changes []string
	for range 1 + g.rand.IntN(3) {
		changes = append(changes, g.change())
	}
	return changes
}

// A changeGenerator makes random changes to the healthy cluster (see znode_helpers_test.go). Most are
// unusual, and many are harmless all the same.
type changeGenerator struct{ rand *rand.Rand }

// Data that many kinds of znodes are given.
const (
	noData     = "<no data>" // null in ZooKeeper
	emptyData  = ""
	brokenJSON = "{"
	jsonArray  = "[]" // valid JSON, but not an object
	notJSON    = "x"
)

// znodeChange returns the change that creates or replaces a znode.
func znodeChange(path, data string) string {
	if data == noData {
		return path
	}
	return path + " " + data
}

// pick returns one of the choices. A choice that is listed twice is twice as likely.
func (g changeGenerator) pick(choices ...string) string { return choices[g.rand.IntN(len(choices))] }

// change draws a change for each kind of znode, and returns one of them. Topic t exists, and u and "gone" don't.
func (g changeGenerator) change() string {
	entity := g.quotaEntity()
	quota := g.quota()
	topic := g.topic()
	partitionState := g.partitionState()
	acl := g.acl()

	return g.pick(
		znodeChange("/config/users/"+entity, quota),
		znodeChange("/config/clients/"+entity, quota),
		znodeChange("/config/ips/10.0.0.1", quota),
		znodeChange("/config/users/u/clients/"+entity, quota),
		g.topicConfigChange(),
		g.brokerConfigChange(),
		znodeChange("/brokers/topics/"+g.pick("t", "u", "u"), topic),
		znodeChange(g.partitionStatePath(), partitionState),
		znodeChange("/admin/delete_topics/"+g.pick("t", "u", "u", "gone"), noData),
		znodeChange("/admin/delete_topics/"+g.pick("t", "gone")+"/x", noData), // a request with a child
		znodeChange(g.aclPath(), acl),
		znodeChange("/delegation_token/tokens/x", g.token()),
		znodeChange("/latest_producer_id_block", g.producerIDBlock()),
		znodeChange("/controller", g.controller()),
		znodeChange("/controller_epoch", g.controllerEpoch()),
		znodeChange("/migration", g.migration()),
	)
}

// quotaEntity returns the name of a user or client, which Kafka expects to be URL-encoded.
func (g changeGenerator) quotaEntity() string {
	return g.pick(
		"alice", "<default>",
		"a%20b", "a+b", // two encodings of a space
		"a%",         // an escape without digits
		"%41",        // a needless escape
		"a%zz",       // an escape that isn't hexadecimal
		"b*c", "x@y", // characters that lack their escapes
		"a%2", // an escape with one digit
	)
}

func (g changeGenerator) quota() string {
	const scram = "salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"
	key := g.pick("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
		"connection_creation_rate", "SCRAM-SHA-256",
		"SCRAM-SHA-1", "cost", // unknown to Kafka
	)
	value := g.pick(
		`"5"`, `"-1"`, `"0.5"`, `"1.0E7"`, // numbers
		`""`, `"x"`, // not numbers
		`"NaN"`, `"Infinity"`, `"5f"`, `"3000000000"`, `" 7 "`, // numbers only to some of Java's parsers
		`"`+scram+`"`, `"`+scram+`x"`, // a SCRAM credential, and a damaged one
		"5", "null", // not strings
	)
	wellFormed := configWith(`"` + key + `":` + value)
	return g.pick(wellFormed, wellFormed, wellFormed, noData, emptyData, brokenJSON, jsonArray, `{"config":[]}`)
}

func configWith(setting string) string { return `{"version":1,"config":{` + setting + `}}` }

var (
	configWithString = configWith(`"a":"b"`)
	configWithNumber = configWith(`"a":1`) // values must be strings
)

func (g changeGenerator) topicConfigChange() string {
	topic := g.pick("t", "u", "gone")
	return znodeChange("/config/topics/"+topic, g.pick(configWithString, configWithNumber, noData, brokenJSON))
}

func (g changeGenerator) brokerConfigChange() string {
	broker := g.pick("1", "01", "+2", "<default>", "all", "1,2") // IDs in unusual spellings, and non-IDs
	return znodeChange("/config/brokers/"+broker, g.pick(configWithString, configWithNumber, noData))
}

func (g changeGenerator) topic() string {
	const (
		idOfT               = "fkLVZOomBwqA2buCC5ZTsA"
		otherID             = "XGuufBb9nPswqkTkkkw5pg"
		paddedID, invalidID = otherID + "==", "x"
	)
	id := g.pick(idOfT, otherID, otherID, paddedID, invalidID)
	partitions := g.pick(
		"", `"0":[1,2]`, `"0":[1,2],"1":[3]`, // none, one or two
		`"0":[]`, `"0":[1,1]`, // no replica, or the same one twice
		`"a":[1]`, `"0":["1"]`, // not numbers
	)
	withID := fmt.Sprintf(`{"version":3,"partitions":{%s},"adding_replicas":{},"removing_replicas":{},"topic_id":"%s"}`,
		partitions, id)
	withoutID := fmt.Sprintf(`{"partitions":{%s}}`, partitions)
	return g.pick(withID, withID, withID, withoutID, noData, emptyData, brokenJSON, jsonArray, "null")
}

func (g changeGenerator) partitionStatePath() string {
	return fmt.Sprintf("/brokers/topics/%s/partitions/%s/state", g.pick("t", "u"), g.pick("0", "1"))
}

func (g changeGenerator) partitionState() string {
	const (
		online     = `{"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`
		offline    = `{"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[]}`
		incomplete = `{"leader":1}`
	)
	return g.pick(online, offline, incomplete, noData, emptyData, brokenJSON, notJSON, jsonArray)
}

func (g changeGenerator) acl() string {
	const (
		format     = `{"version":1,"acls":[{"principal":"%s","permissionType":"Allow","operation":"%s","host":"*"}]}`
		noEntries  = `{"version":1,"acls":[]}`
		incomplete = `{"version":1}`
	)
	principal := g.pick("User:a", "a")
	operation := g.pick("Read", "Any", "x")
	oneEntry := fmt.Sprintf(format, principal, operation)
	return g.pick(oneEntry, noEntries, incomplete, noData, emptyData, brokenJSON, jsonArray)
}

// aclPath returns a path with a known or unknown type of resource or pattern.
func (g changeGenerator) aclPath() string {
	return g.pick("/kafka-acl/Topic/a", "/kafka-acl/topic/a", "/kafka-acl/Widget/a",
		"/kafka-acl-extended/prefixed/Group/g", "/kafka-acl-extended/matched/Group/g")
}

func (g changeGenerator) token() string {
	const (
		valid      = `{"version":1,"owner":"User:a","renewers":[],"issueTimestamp":1,"expiryTimestamp":2,"maxTimestamp":3,"tokenId":"x"}`
		incomplete = `{"version":1,"renewers":[]}`
	)
	return g.pick(valid, incomplete, noData, brokenJSON)
}

func (g changeGenerator) producerIDBlock() string {
	const (
		valid      = `{"version":1,"broker":1,"block_start":"0","block_end":"999"}`
		incomplete = `{"version":1,"broker":1,"block_start":0}`
	)
	return g.pick(valid, incomplete, emptyData, brokenJSON)
}

func (g changeGenerator) controller() string {
	const (
		broker     = `{"brokerid":1}`
		kraft      = `{"brokerid":3000,"kraftControllerEpoch":7}`
		idAsString = `{"brokerid":"1"}`
	)
	return g.pick(noData, brokenJSON, broker, kraft, idAsString)
}

func (g changeGenerator) controllerEpoch() string {
	const notNumber, negative, unchanged, tooLarge = "x", "-1", "12", "99999999999"
	return g.pick(noData, notNumber, negative, unchanged, tooLarge)
}

func (g changeGenerator) migration() string {
	const format = `{"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":%s,"kraft_metadata_epoch":5}`
	offset := g.pick("-1", "0", "1") // around the boundary between "nothing copied" and "copied"
	return g.pick(noData, emptyData, brokenJSON, fmt.Sprintf(format, offset))
}
