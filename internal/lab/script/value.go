package script

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"kstate/model"
)

// The methods in this file take the next word of a line and convert it to a value. If they can't, they
// record an error in the tokens and return zero.

// parseWord takes the next word and converts it. An error from convert appears in parentheses after
// want, as in "expected a broker id (a number from 0 to 2147483647)".
func parseWord[T any](t *tokens, want string, convert func(string) (T, error)) T {
	var zero T
	index := t.next
	word := t.text(want)
	if t.err != nil {
		return zero
	}

	value, err := convert(word)
	if err != nil {
		t.fail(index, want+" ("+err.Error()+")")
		return zero
	}
	return value
}

// number takes a number between low and high.
func (t *tokens) number(what string, low, high int) int {
	return parseWord(t, what, func(s string) (int, error) {
		n, err := strconv.Atoi(s)
		if err != nil || n < low || n > high {
			return 0, fmt.Errorf("a number from %d to %d", low, high)
		}
		return n, nil
	})
}

func (t *tokens) brokerID() int32 { return int32(t.number("a broker id", 0, math.MaxInt32)) }

// duration takes a time in Go's notation, in whole milliseconds.
func (t *tokens) duration(longest time.Duration) time.Duration {
	return parseWord(t, "a time like 500ms or 2s", func(s string) (time.Duration, error) {
		d, err := time.ParseDuration(s)
		if err != nil || d < time.Millisecond || d > longest || d%time.Millisecond != 0 {
			return 0, fmt.Errorf("from 1ms to %s, in whole milliseconds", longest)
		}
		return d, nil
	})
}

func (t *tokens) brokerIDs() []int32 {
	return parseWord(t, "broker ids as 1,2,3", func(s string) ([]int32, error) { return model.ParseIDs(s, ",") })
}

// partition takes a partition in its canonical form, such as orders-0 but not orders-00.
func (t *tokens) partition() model.TopicPartition {
	return parseWord(t, "a partition", func(s string) (model.TopicPartition, error) {
		tp, err := model.ParseTopicPartition(s)
		if err == nil && tp.String() != s {
			err = fmt.Errorf("it is written %s", tp)
		}
		return tp, err
	})
}

// replica takes a replica in its canonical form.
func (t *tokens) replica() model.Replica {
	s := parseWord(t, "a replica", func(s string) (model.Subject, error) {
		sub, err := model.ParseSubject(model.ReplicaSubject, s)
		if err == nil && sub.Name() != s {
			err = fmt.Errorf("it is written %s", sub.Name())
		}
		return sub, err
	})
	return model.Replica{TopicPartition: model.TP(s.Topic, s.Partition), Broker: s.Broker}
}

func (t *tokens) path() string {
	return parseWord(t, "the path of a znode", func(s string) (string, error) {
		trailingSlash := s != "/" && strings.HasSuffix(s, "/")
		if !strings.HasPrefix(s, "/") || trailingSlash {
			return "", fmt.Errorf("it begins with / and does not end in it")
		}
		return s, nil
	})
}

func (t *tokens) topic() string {
	return parseWord(t, "a topic", func(s string) (string, error) { return s, model.ValidateTopicName(s) })
}
