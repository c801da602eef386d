package words

import (
	"time"

	"kstate/model/finding"
	"kstate/model/frame"
	"kstate/model/history"
)

// BrokerState describes a broker's state, followed by any fault that the lab simulates for it, as
// in "up, silent".
func BrokerState(b *history.BrokerStatus) string {
	if b.Behavior == "" {
		return b.State.Text()
	}
	return b.State.Text() + ", " + b.Behavior
}

// LastSeen describes when a broker was last registered and what its endpoints were. The boolean
// argument says whether kstate saw the broker go down. If it is false, LastSeen returns "".
func LastSeen(departure finding.Departure, seen bool) string {
	if !seen {
		return ""
	}
	return "last seen at " + departure.At.Format(time.TimeOnly) + " on " + EndpointText(departure.Broker.Endpoints)
}

// AskedAgo returns a suffix such as " (queried 2m ago)" that gives the age of the brokers' responses. It
// returns "" if the brokers haven't been queried or the responses are less than 10 seconds old.
func AskedAgo(f *frame.Frame) string {
	const minAgeMillis = 10_000
	if f.Asking == nil || f.Asking.At == 0 {
		return ""
	}

	ageMillis := f.Now - f.Asking.At
	if ageMillis < minAgeMillis {
		return ""
	}
	return " (queried " + AgeText(ageMillis) + " ago)"
}
