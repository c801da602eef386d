package migrate

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
)

// changed is the healthy cluster with some znodes changed. Each change is a path and, after a
// space, its new data; or one of these before the path: "-" deletes it and what is below,
// "?" makes it unreadable.
func changed(t *testing.T, changes ...string) []byte {
	t.Helper()
	data, err := os.ReadFile(trees + "single-healthy.json")
	if err != nil {
		t.Fatal(err)
	}
	var file map[string]any
	if err := json.Unmarshal(data, &file); err != nil {
		t.Fatal(err)
	}
	znodes := map[string]map[string]any{}
	for _, z := range file["znodes"].([]any) {
		z := z.(map[string]any)
		znodes[z["path"].(string)] = z
	}
	for _, change := range changes {
		path, text, hasData := strings.Cut(strings.TrimLeft(change, "-?"), " ")
		z := map[string]any{"path": path}
		if hasData {
			z["data"] = text
		}
		if was := znodes[path]; was != nil {
			z["ephemeral"] = was["ephemeral"]
		}
		for p := range znodes {
			if change[0] != '/' && (p == path || strings.HasPrefix(p, path+"/")) {
				delete(znodes, p)
			}
		}
		switch change[0] {
		case '-':
			continue
		case '?':
			z["error"] = "NoAuth"
		}
		znodes[path] = z
	}
	list := []any{}
	for _, z := range znodes {
		list = append(list, z)
	}
	file["znodes"] = list
	if data, err = json.Marshal(file); err != nil {
		t.Fatal(err)
	}
	return data
}

// topic is the data of a topic's znode.
func topic(partitions, id string) string {
	return ` {"version":3,"partitions":{` + partitions + `},"adding_replicas":{},"removing_replicas":{},"topic_id":"` + id + `"}`
}

func TestVariants(t *testing.T) {
	const (
		marker = "/admin/delete_topics/t"
		states = "/brokers/topics/t/partitions/"
		state  = ` {"controller_epoch":7,"leader":1,"version":1,"leader_epoch":3,"isr":[1]}`
		id     = "fkLVZOomBwqA2buCC5ZTsA" // that of topic t
		other  = "XGuufBb9nPswqkTkkkw5pg"
		scram  = `"SCRAM-SHA-256":"salt=MXZ0,stored_key=VHyQ,server_key=NwNX,iterations=4096"`
		stale  = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":5,"kraft_metadata_offset":99,"kraft_metadata_epoch":5}`
		kraft  = `/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":5}`
	)
	for _, c := range []struct {
		name    string
		changes []string
		outcome Outcome
		want    string // "kind subject", separated by commas
	}{
		{"nothing", nil, GoesThrough, ""},

		// what the new controllers need
		{"/migration with empty data is not the same as without data", []string{"/migration "}, Waits, "migration-znode-unreadable /migration"},
		{"/migration without data", []string{"/migration"}, GoesThrough, "migration-znode-empty /migration"},
		{"no controller at all", []string{"-/controller"}, GoesThrough, ""},
		{"/controller is a list", []string{"/controller []"}, Waits, "controller-znode-unreadable /controller"},
		{"KRaft epoch 0", []string{strings.Replace(kraft, "5}", "0}", 1)}, GoesThrough, ""},
		{"an epoch that is no number", []string{"/controller_epoch twelve"}, Waits, "controller-epoch-missing /controller_epoch"},
		{"a negative epoch is one", []string{"/controller_epoch -1"}, GoesThrough, "state-epoch-above-controller-epoch /controller_epoch"},
		{"an unreadable epoch is not a missing one", []string{"?/controller_epoch"}, Unknown, "no-permission /controller_epoch"},
		{"a hidden cluster id is not a missing one", []string{"?/cluster"}, Unknown, "no-permission /cluster"},
		{"only the KRaft epoch, and a later fault", []string{kraft, "/config/users/a" + configData(`"producer_byte_rate":"x"`)}, StopsControl, "kraft-controller-epoch-too-high /controller,quota-not-a-number /config/users/a"},

		// a skipped copy strikes elsewhere
		{"copy skipped, bad quota", []string{stale, "/config/users/a" + configData(`"producer_byte_rate":"x"`)}, DeletesTopics, "stale-migration-znode /migration,quota-not-a-number /config/users/a"},
		{"copy skipped, unreadable state", []string{stale, states + "0/state {}"}, Stuck, "stale-migration-znode /migration,state-znode-unreadable t-0"},
		{"copy skipped, topic without id", []string{stale, `/brokers/topics/t {"partitions":{}}`}, Waits, "topic-without-id t,stale-migration-znode /migration"},

		{"copy skipped, but there are no topics to lose", []string{stale, marker}, GoesThrough, "stale-migration-znode /migration,pending-deletion t"},

		// brokers
		{"hidden brokers are not missing", []string{"?/brokers/ids"}, Unknown, "no-permission /brokers/ids"},
		{"an unreadable registration is one", []string{"?/brokers/ids/1"}, Unknown, "no-permission /brokers/ids/1"},
		{"lower case listener", []string{`/brokers/ids/1 {"endpoints":["plaintext://a:1"]}`}, GoesThrough, ""},
		{"no listener at all", []string{`/brokers/ids/1 {"version":5,"endpoints":[],"jmx_port":-1}`}, Waits, "broker-znode-unreadable 1"},
		{"a registration that nobody holds and that says nothing", []string{"-/brokers/ids/2", "/brokers/ids/2"}, Waits, "broker-registration-persistent 2,broker-znode-unreadable 2"},
		{"only a word below /brokers/ids", []string{"-/brokers/ids", "/brokers/ids/x", "-/brokers/topics/t", "-/config/topics/t"}, Waits, "no-broker-registered /brokers/ids,broker-id-not-a-number /brokers/ids/x"},

		// topics
		{"a marked topic matters only later", []string{marker, "/brokers/topics/t"}, Stuck, "topic-znode-unreadable t,pending-deletion t"},
		{"a marked topic on a broker that is gone", []string{marker, "-/brokers/ids/3"}, GoesThrough, "pending-deletion t"},
		{"a marked topic with an unreadable state", []string{marker, states + "0/state"}, Stuck, "state-znode-unreadable t-0,pending-deletion t"},
		{"a marked topic with text for a state", []string{marker, states + "0/state lost"}, GoesThrough, "pending-deletion t"},
		{"a marked topic without replicas and state", []string{marker, "/brokers/topics/t" + topic(`"0":[]`, id), "-" + states + "0"}, Stuck, "assignment-empty t-0,pending-deletion t"},
		{"a marked topic half removed", []string{marker, "-" + states + "0"}, GoesThrough, "pending-deletion t"},
		{"the id of a marked topic may occur twice", []string{marker, "/brokers/topics/u" + topic(`"0":[1],"1":[1]`, id), "/brokers/topics/u/partitions/0/state" + state, "/brokers/topics/u/partitions/1/state" + state}, GoesThrough, "pending-deletion t"},
		{"but the marked one must not have more partitions", []string{marker, "/brokers/topics/u" + topic("", id)}, Stuck, "duplicate-topic-id t,duplicate-topic-id u,pending-deletion t"},
		{"JSON that is no object", []string{"/brokers/topics/t []"}, Waits, "topic-znode-unreadable t"},
		{"no replicas, but a state", []string{"/brokers/topics/t" + topic(`"0":[]`, id)}, GoesThrough, ""},
		{"no replicas, and text for a state", []string{"/brokers/topics/t" + topic(`"0":[]`, id), states + "0/state lost"}, StopsControl, "assignment-empty t-0"},
		{"a state that is a list", []string{states + "0/state []"}, StopsControl, "state-znode-unreadable t-0"},
		{"a hidden state is not a missing one", []string{"?" + states + "0"}, Unknown, "no-permission " + states + "0"},
		{"twins with the same partitions", []string{"/brokers/topics/u" + topic(`"0":[1],"1":[1]`, id), "/brokers/topics/u/partitions/0/state" + state, "/brokers/topics/u/partitions/1/state" + state}, DeletesTopics, "duplicate-topic-id t,duplicate-topic-id u"},
		{"a topic without partitions", []string{"/brokers/topics/u" + topic("", other)}, GoesThrough, ""},
		{"a marker with children, the topic is gone", []string{"/admin/delete_topics/gone/x/y", "/admin/delete_topics/gone/z"}, Stuck, "delete-marker-not-removable /admin/delete_topics/gone"},

		// settings
		{"settings of a topic that is deleted are never read", []string{marker, "/config/topics/t" + configData(`"a":1`)}, GoesThrough, "pending-deletion t"},
		{"settings of a topic that is gone are read late", []string{"/config/topics/gone" + configData(`"a":null`)}, Stuck, "config-value-not-a-string /config/topics/gone,orphan-topic-config gone"},
		{"a broker with leading zeros", []string{"/config/brokers/01" + configData("")}, GoesThrough, ""},
		{"several secrets in one znode", []string{"/config/brokers/1" + configData(`"listener.name.a.ssl.key.password":"x","listener.name.a.scram-sha-256.sasl.jaas.config":"y"`)}, GoesThrough, "encoded-secret /config/brokers/1"},
		{"the path of a key store is no secret", []string{"/config/brokers/1" + configData(`"ssl.keystore.location":"x"`)}, GoesThrough, ""},

		// quotas and users
		{"odd numbers", []string{"/config/users/a" + configData(`"producer_byte_rate":" 5 ","consumer_byte_rate":"9223372036854775807","request_percentage":"-0.5","controller_mutation_rate":"1e400"`)}, GoesThrough, ""},
		{"a fraction", []string{"/config/clients/a" + configData(`"producer_byte_rate":"0.5"`)}, Stuck, "quota-refused /config/clients/a"},
		{"more than an address can have", []string{"/config/ips/10.0.0.1" + configData(`"connection_creation_rate":"3000000000"`)}, Stuck, "quota-refused /config/ips/10.0.0.1"},
		{"a user's quota for an address", []string{"/config/ips/10.0.0.1" + configData(`"producer_byte_rate":"3"`)}, Stuck, "unknown-quota-key /config/ips/10.0.0.1"},
		{"a client of a user", []string{"/config/users/a/clients/<default>" + configData(`"producer_byte_rate":"-1"`)}, Stuck, "quota-refused /config/users/a/clients/<default>"},
		{"a credential for a client of a user", []string{"/config/users/a/clients/b" + configData(scram)}, StopsControl, "quota-not-a-number /config/users/a/clients/b"},
		{"a good credential beside a bad quota", []string{"/config/users/a" + configData(scram+`,"color":"blue"`)}, StopsControl, "quota-not-a-number /config/users/a"},
		{"names as Kafka encodes them", []string{"/config/users/CN%3Da%2COU%3Db%20c" + configData("")}, GoesThrough, ""},
		{"a name that ends in a percent sign", []string{"/config/clients/50%"}, StopsControl, "name-not-encoded /config/clients/50%"},
		{"a plus only leads elsewhere", []string{"/config/users/a+b" + configData(scram)}, GoesThrough, "name-not-encoded /config/users/a+b"},

		// the rest
		{"producer ids: empty data", []string{"/latest_producer_id_block "}, StopsControl, "producer-id-block-malformed /latest_producer_id_block"},
		{"a prefixed list", []string{`/kafka-acl-extended/prefixed/Group/g {"version":1,"acls":[{}]}`}, StopsControl, "acl-malformed /kafka-acl-extended/prefixed/Group/g"},
		{"a type without lists", []string{"/kafka-acl/Widget"}, GoesThrough, "acl-resource-type-unknown /kafka-acl/Widget"},
		{"a token without data", []string{"/delegation_token/tokens/x"}, GoesThrough, "delegation-tokens /delegation_token/tokens"},
		{"consumers without offsets", []string{"/consumers/g/ids", "/consumers/g/offsets"}, GoesThrough, ""},
		{"consumers with offsets", []string{"/consumers/g/offsets/t/0 5", "/consumers/g/offsets/t/1 5"}, GoesThrough, "old-consumer-offsets /consumers/g"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := check(t, changed(t, c.changes...))
			var have []string
			for _, f := range r.Findings {
				have = append(have, f.Kind+" "+f.Subject)
			}
			if got := strings.Join(have, ","); got != c.want || r.Outcome != c.outcome {
				t.Errorf("%s, %s\nwant %s, %s", r.Outcome, got, c.outcome, c.want)
			}
		})
	}
}

// Every kind has texts that fit.
func TestRules(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range kinds {
		if seen[r.kind] {
			t.Errorf("%s is listed twice", r.kind)
		}
		seen[r.kind] = true
		if !slices.Contains(severities, r.severity) || r.effect == "" || (r.fix == "") != (r.severity == Note) {
			t.Errorf("%s is not complete", r.kind)
		}
		if r.textForMany != "" && !strings.Contains(r.textForMany, "%s") {
			t.Errorf("%s: the text for several subjects does not list them", r.kind)
		}
		if (r.severity == Error) != (r.stage != harmless) {
			t.Errorf("%s is an error if and only if it strikes at some stage", r.kind)
		}
	}
}
