package script

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
)

// This file has the conditions on znodes, disks and logs. The controller's frame doesn't include
// these, so they are read from the lab.

// znodeIs is written like "znode /controller exists" or "znode /controller version 2".
type znodeIs struct {
	path    string
	test    string // exists, absent, contains or version
	text    string // for contains
	version int32  // for version
}

func parseZnodeIs(t *tokens) Condition {
	c := znodeIs{path: t.path()}
	c.test = t.oneOf("exists", "absent", "contains", "version")
	switch c.test {
	case "contains":
		c.text = t.text("a text")
	case "version":
		c.version = int32(t.number("a version", 0, math.MaxInt32))
	}
	return c
}

func (c znodeIs) String() string {
	s := "znode " + command.QuoteWord(c.path) + " " + c.test
	switch c.test {
	case "contains":
		s += " " + command.QuoteWord(c.text)
	case "version":
		s += " " + strconv.Itoa(int(c.version))
	}
	return s
}

func (c znodeIs) Holds(_ *frame.Frame, lab Surroundings) (bool, string) {
	z := lab.Znode(c.path)
	if z.Err != "" {
		return false, z.Err
	}
	if z.Missing {
		return c.test == "absent", "absent"
	}

	found := fmt.Sprintf("version %d", z.Stat.Version)
	if len(z.Data) > 0 {
		found += ": " + abbreviate(string(z.Data))
	}
	switch c.test {
	case "contains":
		return strings.Contains(string(z.Data), c.text), found
	case "version":
		return z.Stat.Version == c.version, found
	}
	return c.test == "exists", found
}

func abbreviate(s string) string {
	const maxRunes = 120
	if runes := []rune(s); len(runes) > maxRunes {
		return string(runes[:maxRunes-1]) + "…"
	}
	return s
}

// diskIs asserts something about at least one of a broker's log directories. It is written like
// "disk 1 holds orders-0", "disk 1 deleting orders-0" or "disk 1 failed".
type diskIs struct {
	broker int32
	test   string               // holds, deleting or failed
	tp     model.TopicPartition // for holds and deleting
}

func parseDiskIs(t *tokens) Condition {
	c := diskIs{broker: t.brokerID()}
	c.test = t.oneOf("holds", "deleting", "failed")
	if c.test != "failed" {
		c.tp = t.partition()
	}
	return c
}

func (c diskIs) String() string {
	s := fmt.Sprintf("disk %d %s", c.broker, c.test)
	if c.test != "failed" {
		s += " " + command.QuoteWord(c.tp.String())
	}
	return s
}

func (c diskIs) Holds(_ *frame.Frame, lab Surroundings) (bool, string) {
	dirs := lab.Disk(c.broker)
	if len(dirs) == 0 {
		return false, fmt.Sprintf("there is no broker %d", c.broker)
	}

	var found []string
	for _, dir := range dirs {
		name := dir.Path
		if dir.Failed {
			name += " failed"
		}
		found = append(found, fmt.Sprintf("%s: %d logs, %d being deleted", name, len(dir.Logs), len(dir.Deleting)))
	}
	return slices.ContainsFunc(dirs, c.holdsFor), strings.Join(found, "; ")
}

func (c diskIs) holdsFor(dir frame.LogDir) bool {
	switch c.test {
	case "holds":
		return !dir.Failed && slices.Contains(dir.Logs, c.tp)
	case "deleting": // a log that awaits deletion has a name like orders-0.ID-delete
		prefix := c.tp.String() + "."
		return slices.ContainsFunc(dir.Deleting, func(name string) bool { return strings.HasPrefix(name, prefix) })
	case "failed":
		return dir.Failed
	}
	return false
}

// recordsAre asserts the end offset of a replica's log.
type recordsAre struct {
	replica model.Replica
	count   int
}

func parseRecordsAre(t *tokens) Condition {
	replica := t.replica()
	return recordsAre{replica: replica, count: t.number("how many records", 0, math.MaxInt32)}
}

func (c recordsAre) String() string {
	return fmt.Sprintf("records %s %d", command.QuoteWord(c.replica.String()), c.count)
}

func (c recordsAre) Holds(_ *frame.Frame, lab Surroundings) (bool, string) {
	end, found := lab.LogEnd(c.replica)
	if !found {
		return false, "no such log"
	}
	return end == int64(c.count), text.Plural(int(end), "record")
}

// writable asserts that a write with acks=all would succeed.
type writable struct{ tp model.TopicPartition }

func (c writable) String() string { return "writable " + command.QuoteWord(c.tp.String()) }

func (c writable) Holds(_ *frame.Frame, lab Surroundings) (bool, string) {
	if err := lab.Writable(c.tp); err != nil {
		return false, err.Error()
	}
	return true, "writes succeed"
}
