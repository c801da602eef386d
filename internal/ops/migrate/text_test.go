package migrate

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
)

// Changes of the healthy cluster.
const (
	kraft = `/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`
	wrote = `/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":2,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`
	noID  = `/brokers/topics/t {"partitions":{"0":[1]}}`
)

// inOrder looks for texts in this order. None of those after "not:" may appear at all.
func inOrder(t *testing.T, all, want string) {
	t.Helper()
	wanted, not, _ := strings.Cut(want, "|not:|")
	rest := all
	for _, text := range strings.Split(wanted, "|") {
		_, after, ok := strings.Cut(rest, text)
		if !ok {
			t.Fatalf("%q is missing, or too early:\n%s", text, all)
		}
		rest = after
	}
	for _, text := range strings.Split(not, "|") {
		if text != "" && strings.Contains(all, text) {
			t.Errorf("it says %q:\n%s", text, all)
		}
	}
}

func TestNoFixDoesHarm(t *testing.T) {
	const first = "Fix: First write back what the topics above have lost"
	for name, c := range map[string]struct {
		changes []string
		want    string
	}{
		"a migration is running": {[]string{kraft, wrote, "-/brokers/ids"},
			"A migration has begun already|kstate migrate status|No broker is registered in ZooKeeper|Broker 1 is not registered|not:|left behind|Stop all|in charge|is up|is down but|Fix:"},
		"it copies":                       {[]string{kraft, strings.Replace(wrote, "178", "-1", 1)}, "A migration has begun already|not:|Fix:"},
		"it runs, and a topic has no id":  {[]string{kraft, wrote, noID}, "A migration has begun already|Topic t has no id|not:|Fix:"},
		"an earlier one":                  {[]string{wrote}, "left behind|Fix: Stop all KRaft controllers|not:|has begun already"},
		"no id, no controller":            {[]string{noID, "/controller x"}, "Topic t has no id|/controller names no broker|" + first},
		"no id, no broker":                {[]string{noID, "-/brokers/ids"}, "Topic t has no id|No broker is up|" + first},
		"no id, but it is deleted anyway": {[]string{noID, "/controller x", "/admin/delete_topics/t"}, "/controller names no broker|Fix: Delete it|not:|" + first},
		"the topic is broken":             {[]string{"/brokers/topics/t x", "/controller x"}, "topic t can't be read|/controller names no broker|" + first},
		"KAFKA-20488":                     {[]string{"/controller_epoch 1"}, "The migration goes through|/controller_epoch is too low|it is 1, and they have epoch 7|kstate migrate back"},
	} {
		t.Run(name, func(t *testing.T) {
			var b strings.Builder
			if err := check(t, changed(t, c.changes...)).WriteText(&b, 0); err != nil {
				t.Fatal(err)
			}
			inOrder(t, b.String(), c.want)
		})
	}
}

// watched is what can be seen in ZooKeeper alone, after some changes of the healthy cluster.
func watched(t *testing.T, changes ...string) Observation {
	t.Helper()
	f, err := state.ReadSnapshot(bytes.NewReader(changed(t, changes...)))
	if err != nil {
		t.Fatal(err)
	}
	return Observation{Cluster: state.ClusterOf(f)}
}

func TestStatusSaysWhatIsNotKnown(t *testing.T) {
	for name, c := range map[string]struct {
		changes []string
		known   bool
		want    string
	}{
		"all is well":                 {nil, true, "No migration is under way|nothing to go back from|not:|Not known|Danger"},
		"/migration is hidden":        {[]string{"?/migration"}, false, "Either no|or the new controllers wait|Not known: what is in /migration|Go back:  no, permission denied on /migration|not:|Next:"},
		"/migration is broken":        {[]string{"/migration {"}, false, "Either no|or the new controllers wait|Not known: what /migration means"},
		"/migration is gone":          {[]string{kraft}, false, "or KRaft controllers are in charge|or the migration is finalized|Not known: whether there is a controller"},
		"/migration is broken, KRaft": {[]string{kraft, "/migration {"}, false, "Either the metadata is being copied|or the migration is finalized|not:|no migration is"},
		"/controller is hidden":       {[]string{"?/controller", wrote}, false, "Either no|or the new controllers wait|or the migration is finalized|Not known: what is in /controller"},
		"a partition is hidden":       {[]string{kraft, wrote, "?/brokers/topics/t/partitions/0/state"}, false, "Not known: the controller epochs of all partitions|Go back:  no, permission denied on"},
		"nobody was asked":            {[]string{kraft, wrote}, false, "Either the copy|or the migration is finalized|Go back:  not known, the migration may be finalized already"},
		"brokers in KRaft mode":       {[]string{kraft, wrote, "-/brokers/ids"}, false, "Go back:  no, not registered in ZooKeeper|Pass --bootstrap-server"},
		"a topic has lost its id":     {[]string{kraft, wrote, noID}, false, "Go back:  no, the next controller would empty topics"},
		"offset 0 is no danger":       {[]string{strings.Replace(wrote, "178", "0", 1)}, false, "Either no|not:|Danger"},
		"an offset is left":           {[]string{wrote}, false, "Danger: /migration was left behind"},
		"KAFKA-20488":                 {[]string{"/controller_epoch 1"}, true, "Danger: The controller can't change some partitions now|Run kstate migrate back|Go back:  you are back|not:|nothing to go back"},
	} {
		t.Run(name, func(t *testing.T) {
			st := StatusOf(watched(t, c.changes...))
			var b strings.Builder
			if err := st.WriteText(&b, time.Time{}); err != nil {
				t.Fatal(err)
			}
			inOrder(t, b.String(), c.want)
			if st.Known() != c.known {
				t.Errorf("known: %v, want %v:\n%s", st.Known(), c.known, b.String())
			}
		})
	}
}
