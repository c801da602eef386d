package words

import (
	"testing"
	"time"

	"kstate/model"
)

func TestLastSeen(t *testing.T) {
	gone := model.Departure{At: time.Date(2024, 5, 1, 6, 37, 22, 0, time.UTC)}
	gone.Broker.Endpoints = []model.Endpoint{{Listener: "SSL", Host: "kafka3", Port: 9093}}
	texts{
		{LastSeen(gone, true), "last seen at 06:37:22 on SSL://kafka3:9093"},
		{LastSeen(model.Departure{}, false), ""},
	}.check(t)
}

func TestAskedAgoNamesOnlyOldAnswers(t *testing.T) {
	ago := func(a *model.Asking) string { return AskedAgo(&model.Frame{Now: 60_000, Asking: a}) }
	texts{
		{ago(nil), ""},
		{ago(&model.Asking{}), ""},
		{ago(&model.Asking{At: 55_000}), ""},
		{ago(&model.Asking{At: 30_000}), " (queried 30s ago)"},
	}.check(t)
}
