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

	// Write the snapshots, and predict the outcome of each.
	reports := map[string]*Report{}
	changes := map[string][]string{}
	for seed := range uint64(150) {
		name := fmt.Sprintf("seed-%d.json", seed)
		g := changeGenerator{rand.New(rand.NewPCG(seed, 1))}
		for range 1 + g.rand.IntN(3) {
			changes[name] = append(changes[name], g.change())
		}
		data := healthyClusterJSON(t, changes[name]...)
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
		reports[name] = Check(mustParseSnapshot(t, data), Inputs{})
	}

	out, err := jars.Tool(t, "", "testdata/Migration.java", dir)
	if err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(out), "\n")
	if len(lines) != len(reports) {
		t.Fatalf("got %d lines from Kafka, want one for each of %d snapshots", len(lines), len(reports))
	}
	for _, line := range lines {
		name, kafkaResult, _ := strings.Cut(line, " ")
		report := reports[name]
		if report == nil {
			t.Errorf("Kafka's line %q names no snapshot", line)
			continue
		}
		if slices.ContainsFunc(report.Findings, func(f Finding) bool { return f.Kind == "duplicate-topic-id" }) {
			continue // unpredictable: KRaft keeps the topic that comes last in a hash table
		}
		if want, _, _ := strings.Cut(kafkaResult, " "); string(report.Outcome) != want {
			t.Errorf("%s: outcome = %s, want Kafka's %s\nchanges: %q\nreport: %+v",
				name, report.Outcome, kafkaResult, changes[name], report)
		}
	}
}

// A changeGenerator makes random changes to the healthy cluster, of the form "PATH DATA" (see
// znode_helpers_test.go). Most are unusual, and many are harmless all the same.
//
// Data starts with the space that separates it from the path. So "" means a znode without data,
// and " " one with empty data.
type changeGenerator struct{ rand *rand.Rand }

// pick returns one of the choices. A choice that is listed twice is twice as likely.
func (g changeGenerator) pick(choices ...string) string { return choices[g.rand.IntN(len(choices))] }

// change returns a change to one znode.
func (g changeGenerator) change() string {
	const (
		token           = ` {"version":1,"owner":"User:a","renewers":[],"issueTimestamp":1,"expiryTimestamp":2,"maxTimestamp":3,"tokenId":"x"}`
		producerIDBlock = ` {"version":1,"broker":1,"block_start":"0","block_end":"999"}`
		migrationFormat = ` {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":%d,"kraft_metadata_epoch":5}`
	)
	validConfig := configData(`"a":"b"`)
	invalidConfig := configData(`"a":1`)

	entity := g.pick("alice", "<default>", "a%20b", "a+b", "a%", "%41", "a%zz", "b*c", "x@y", "a%2")
	quota := g.quota()
	topic := g.topic()
	partitionState := g.partitionState()
	acl := g.acl()

	return g.pick(
		"/config/users/"+entity+quota,
		"/config/clients/"+entity+quota,
		"/config/ips/10.0.0.1"+quota,
		"/config/users/u/clients/"+entity+quota,
		"/config/topics/"+g.pick("t", "u", "gone")+g.pick(validConfig, invalidConfig, "", " {"),
		"/config/brokers/"+g.pick("1", "01", "+2", "<default>", "all", "1,2")+g.pick(validConfig, invalidConfig, ""),
		"/brokers/topics/"+g.pick("t", "u", "u")+topic,
		"/brokers/topics/"+g.pick("t", "u")+"/partitions/"+g.pick("0", "1")+"/state"+partitionState,
		"/admin/delete_topics/"+g.pick("t", "u", "u", "gone"),
		"/admin/delete_topics/"+g.pick("t", "gone")+"/x",
		g.aclPath()+acl,
		"/delegation_token/tokens/x"+g.pick(token, ` {"version":1,"renewers":[]}`, "", " {"),
		"/latest_producer_id_block"+g.pick(producerIDBlock, ` {"version":1,"broker":1,"block_start":0}`, " ", " {"),
		"/controller"+g.pick("", " {", ` {"brokerid":1}`, ` {"brokerid":3000,"kraftControllerEpoch":7}`, ` {"brokerid":"1"}`),
		"/controller_epoch"+g.pick("", " x", " -1", " 12", " 99999999999"),
		"/migration"+g.pick("", " ", " {", fmt.Sprintf(migrationFormat, g.rand.IntN(3)-1)),
	)
}

func (g changeGenerator) quota() string {
	const scram = "salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"
	key := g.pick("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate",
		"connection_creation_rate", "SCRAM-SHA-256", "SCRAM-SHA-1", "cost")
	value := g.pick(`"5"`, `"-1"`, `"0.5"`, `"1.0E7"`, `""`, `"x"`, `"NaN"`, `"Infinity"`, `"5f"`, `"3000000000"`,
		`" 7 "`, `"`+scram+`"`, `"`+scram+`x"`, "5", "null")
	wellFormed := configData(`"` + key + `":` + value)
	return g.pick(wellFormed, wellFormed, wellFormed, "", " ", " {", " []", ` {"config":[]}`)
}

func (g changeGenerator) topic() string {
	const (
		idOfT   = "fkLVZOomBwqA2buCC5ZTsA"
		otherID = "XGuufBb9nPswqkTkkkw5pg"
	)
	id := g.pick(idOfT, otherID, otherID, otherID+"==", "x")
	partitions := g.pick("", `"0":[1,2]`, `"0":[1,2],"1":[3]`, `"0":[]`, `"0":[1,1]`, `"a":[1]`, `"0":["1"]`)
	withID := topicData(partitions, id)
	withoutID := ` {"partitions":{` + partitions + `}}`
	return g.pick(withID, withID, withID, withoutID, "", " ", " {", " []", " null")
}

func (g changeGenerator) partitionState() string {
	const (
		online  = ` {"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`
		offline = ` {"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[]}`
	)
	return g.pick(online, offline, ` {"leader":1}`, "", " ", " {", " x", " []")
}

func (g changeGenerator) acl() string {
	const format = ` {"version":1,"acls":[{"principal":"%s","permissionType":"Allow","operation":"%s","host":"*"}]}`
	oneEntry := fmt.Sprintf(format, g.pick("User:a", "a"), g.pick("Read", "Any", "x"))
	return g.pick(oneEntry, ` {"version":1,"acls":[]}`, ` {"version":1}`, "", " ", " {", " []")
}

func (g changeGenerator) aclPath() string {
	return g.pick("/kafka-acl/Topic/a", "/kafka-acl/topic/a", "/kafka-acl/Widget/a",
		"/kafka-acl-extended/prefixed/Group/g", "/kafka-acl-extended/matched/Group/g")
}
