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

// randomChange changes one znode of the healthy cluster; see changed. Most changes are odd, and many
// of them are harmless all the same.
func randomChange(r *rand.Rand) string {
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	const scram = "salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"
	name := one("alice", "<default>", "a%20b", "a+b", "a%", "%41", "a%zz", "b*c", "x@y", "a%2")
	key := one("producer_byte_rate", "consumer_byte_rate", "request_percentage", "controller_mutation_rate", "connection_creation_rate", "SCRAM-SHA-256", "SCRAM-SHA-1", "cost")
	value := one(`"5"`, `"-1"`, `"0.5"`, `"1.0E7"`, `""`, `"x"`, `"NaN"`, `"Infinity"`, `"5f"`, `"3000000000"`, `" 7 "`, `"`+scram+`"`, `"`+scram+`x"`, "5", "null")
	settings := one(configData(`"`+key+`":`+value), configData(`"`+key+`":`+value), configData(`"`+key+`":`+value), "", " ", " {", " []", ` {"config":[]}`)
	id := one("fkLVZOomBwqA2buCC5ZTsA", "XGuufBb9nPswqkTkkkw5pg", "XGuufBb9nPswqkTkkkw5pg", "XGuufBb9nPswqkTkkkw5pg==", "x")
	partitions := one("", `"0":[1,2]`, `"0":[1,2],"1":[3]`, `"0":[]`, `"0":[1,1]`, `"a":[1]`, `"0":["1"]`)
	topicData := one(topic(partitions, id), topic(partitions, id), topic(partitions, id), ` {"partitions":{`+partitions+`}}`, "", " ", " {", " []", " null")
	state := one(` {"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`, ` {"controller_epoch":7,"leader":-1,"version":1,"leader_epoch":3,"isr":[]}`, ` {"leader":1}`, "", " ", " {", " x", " []")
	acl := one(` {"version":1,"acls":[{"principal":"`+one("User:a", "a")+`","permissionType":"Allow","operation":"`+one("Read", "Any", "x")+`","host":"*"}]}`, ` {"version":1,"acls":[]}`, ` {"version":1}`, "", " ", " {", " []")
	return one(
		"/config/users/"+name+settings, "/config/clients/"+name+settings, "/config/ips/10.0.0.1"+settings, "/config/users/u/clients/"+name+settings,
		"/config/topics/"+one("t", "u", "gone")+one(configData(`"a":"b"`), configData(`"a":1`), "", " {"),
		"/config/brokers/"+one("1", "01", "+2", "<default>", "all", "1,2")+one(configData(`"a":"b"`), configData(`"a":1`), ""),
		"/brokers/topics/"+one("t", "u", "u")+topicData,
		"/brokers/topics/"+one("t", "u")+"/partitions/"+one("0", "1")+"/state"+state,
		"/admin/delete_topics/"+one("t", "u", "u", "gone"), "/admin/delete_topics/"+one("t", "gone")+"/x",
		one("/kafka-acl/Topic/a", "/kafka-acl/topic/a", "/kafka-acl/Widget/a", "/kafka-acl-extended/prefixed/Group/g", "/kafka-acl-extended/matched/Group/g")+acl,
		"/delegation_token/tokens/x"+one(` {"version":1,"owner":"User:a","renewers":[],"issueTimestamp":1,"expiryTimestamp":2,"maxTimestamp":3,"tokenId":"x"}`, ` {"version":1,"renewers":[]}`, "", " {"),
		"/latest_producer_id_block"+one(` {"version":1,"broker":1,"block_start":"0","block_end":"999"}`, ` {"version":1,"broker":1,"block_start":0}`, " ", " {"),
		"/controller"+one("", " {", ` {"brokerid":1}`, ` {"brokerid":3000,"kraftControllerEpoch":7}`, ` {"brokerid":"1"}`),
		"/controller_epoch"+one("", " x", " -1", " 12", " 99999999999"),
		"/migration"+one("", " ", " {", fmt.Sprintf(` {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":%d,"kraft_metadata_epoch":5}`, r.IntN(3)-1)),
	)
}

// The outcome is the one to which Kafka's own classes come, on random trees. Of topics that share
// an id, KRaft keeps the one that it reads last, and that order is that of a hash table: what
// follows from it can't be predicted.
func TestRealMigrationClasses(t *testing.T) {
	jars := realkafka.Require(t, "3.9.2")
	dir := t.TempDir()
	predicted, changes := map[string]*Report{}, map[string][]string{}
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 1))
		var list []string
		for range 1 + r.IntN(3) {
			list = append(list, randomChange(r))
		}
		data, name := changed(t, list...), fmt.Sprintf("seed-%d.json", seed)
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o644); err != nil {
			t.Fatal(err)
		}
		predicted[name], changes[name] = check(t, data), list
	}
	out, err := jars.Tool(t, "", "testdata/Migration.java", dir)
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(out), "\n")
	if len(lines) != len(predicted) {
		t.Fatalf("%d answers for %d trees", len(lines), len(predicted))
	}
	for _, line := range lines {
		name, kafka, _ := strings.Cut(line, " ")
		r := predicted[name]
		if r != nil && slices.ContainsFunc(r.Findings, func(f Finding) bool { return f.Kind == "duplicate-topic-id" }) {
			continue
		}
		if r == nil || !strings.HasPrefix(kafka+" ", string(r.Outcome)+" ") {
			t.Errorf("%s: %q\nKafka: %s\nkstate: %+v", name, changes[name], kafka, r)
		}
	}
}
