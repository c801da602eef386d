package lab

import (
	"testing"

	"kstate/model"
)

func TestFirstTopicsStartWithRecords(t *testing.T) {
	l, err := Start(t.Context(), Options{Brokers: 3, Records: 400})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	l.eachReplica(func(r model.Replica) {
		if end, _ := l.brokers.Broker(r.Broker).LogEnd(r.TopicPartition); end != 400 {
			t.Errorf("replica %s: got log end offset %d, want 400", r, end)
		}
	})
}
