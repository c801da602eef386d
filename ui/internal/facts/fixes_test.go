package facts

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/words"
)

func TestFixesForASubjectAreItsOwnOrThoseOfItsCause(t *testing.T) {
	fix := func(do string, helps model.Subject) []model.Fix {
		return []model.Fix{{Remedy: model.Remedy{Do: do}, Helps: []model.Subject{helps}}}
	}
	broker := words.BrokerSubject(3)
	first := model.Subject{Kind: model.PartitionSubject, Topic: "orders"}
	effect := model.Concern{Key: "offline", Fix: fix("elect", first),
		Partitions: []model.TopicPartition{model.TP("orders", 0), model.TP("orders", 1)}}
	cause := model.Concern{Key: "down", About: broker, Fix: fix("start", broker), Effects: []model.Concern{effect}}
	found := &model.Attention{Concerns: []model.Concern{cause}}
	for _, c := range []struct {
		subject model.Subject
		want    string
	}{
		{broker, "start"},
		{first, "elect"},
		{words.TopicSubject("orders"), "elect"},
		{model.Subject{Kind: model.ReplicaSubject, Topic: "orders", Broker: 3}, "elect"},
		{model.Subject{Kind: model.PartitionSubject, Topic: "orders", Partition: 1}, "start"},
		{words.TopicSubject("clicks"), ""},
	} {
		got := ""
		if own := FixesFor(found, c.subject); own != nil {
			got = own.Fix[0].Do
		}
		if got != c.want {
			t.Errorf("%v: got %q, want %q", c.subject, got, c.want)
		}
	}
}
