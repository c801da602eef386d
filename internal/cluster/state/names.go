package state

import (
	"fmt"

	"kstate/internal/util/text"
)

// NameBrokers formats broker IDs for use in a sentence, as in "broker 4" or "brokers 4, 5 and 11".
func NameBrokers(ids []int32) string { return NameFirstBrokers(ids, len(ids)) }

// NameFirstBrokers is like NameBrokers but lists at most n IDs, followed by a count of the rest.
func NameFirstBrokers(ids []int32, n int) string {
	switch {
	case len(ids) == 0:
		return "no broker"
	case len(ids) == 1:
		return fmt.Sprintf("broker %d", ids[0])
	case len(ids) > n:
		return "brokers " + text.FirstOf(ids, n, ", ")
	}

	last := len(ids) - 1
	return fmt.Sprintf("brokers %s and %d", text.FirstOf(ids[:last], last, ", "), ids[last])
}
