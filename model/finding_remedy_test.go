package model

import "testing"

func TestARemedyNamesTheClusterOnlyToKstate(t *testing.T) {
	r := Remedy{If: "if so", Price: "it costs", Caveat: "it assumes", Order: []Action{
		{Do: "a", Command: "kstate a --bootstrap-server b1:9092"}, {Do: "b"}, {Do: "c", Command: "c.sh --bootstrap-server b1:9092"}}}
	for flags, first := range map[string]string{
		" --zookeeper z": "kstate a --bootstrap-server b1:9092 --zookeeper z",
		" --zookeeper z --bootstrap-server given:1": "kstate a --zookeeper z --bootstrap-server given:1",
	} {
		want := "if so, a: " + first + "; then b; then c: c.sh --bootstrap-server b1:9092; it costs; it assumes"
		if have := r.Text(flags); have != want {
			t.Errorf("have %q\nwant %q", have, want)
		}
	}
}
