package model

import "fmt"

// Reported has the fields of a finding that come from the brokers' answers. A kind has only some of them, and
// a number is nil if it is not known.
type Reported struct {
	Partitions []string `json:"partitions,omitempty"`
	Listener   string   `json:"listener,omitempty"`
	Address    string   `json:"address,omitempty"` // host:port, as advertised
	Dir        string   `json:"dir,omitempty"`
	Bytes      *int64   `json:"bytes,omitempty"` // of a log, or free on a disk

	ZooKeeperLeader *int32 `json:"zookeeper_leader,omitempty"`
	BrokersLeader   *int32 `json:"brokers_leader,omitempty"`

	*CopyProgress
	OnDisk []LogOnDisk `json:"on_disk,omitempty"` // of a topic that is being deleted
}

// CopyProgress is how far some replicas have copied their leader's log.
type CopyProgress struct {
	BytesTotal    int64  `json:"bytes_total"` // the leader's log, once for each of them
	BytesCopied   int64  `json:"bytes_copied"`
	RecordsBehind *int64 `json:"records_behind,omitempty"` // of the one that is furthest behind
	SecondsLeft   *int64 `json:"seconds_left,omitempty"`   // nil if they were not seen to come closer
	Untimed       bool   `json:"-"`                        // no estimate was made, so nothing is known of their pace
}

// String is the progress in words.
func (p *CopyProgress) String() string {
	text := fmt.Sprintf("%s of %s copied", ByteSize(p.BytesCopied), ByteSize(p.BytesTotal))
	if p.BytesTotal == 0 {
		text = "nothing to copy"
	}
	if p.RecordsBehind != nil {
		text += ", " + Plural(int(*p.RecordsBehind), "record") + " behind"
	}
	const minute, hour = 60, 3600
	switch {
	case p.Untimed, p.SecondsLeft == nil && p.BytesCopied >= p.BytesTotal:
		return text
	case p.SecondsLeft == nil:
		return text + " and not currently catching up"
	case *p.SecondsLeft < 2*minute:
		return fmt.Sprintf("%s, about %d s left", text, *p.SecondsLeft)
	case *p.SecondsLeft < 2*hour:
		return fmt.Sprintf("%s, about %d min left", text, *p.SecondsLeft/minute)
	}
	return fmt.Sprintf("%s, about %d h left", text, *p.SecondsLeft/hour)
}

// LogOnDisk is where the log of a replica is.
type LogOnDisk struct {
	Partition string `json:"partition"`
	Broker    int32  `json:"broker"`
	Dir       string `json:"dir"`
	Bytes     int64  `json:"bytes"`
}

// ByteSize is a number of bytes for people, as in 1.5 MB.
func ByteSize(n int64) string {
	if n < 1000 {
		return fmt.Sprintf("%d B", n)
	}
	size, units := float64(n)/1000, "kMGTPE"
	for ; size >= 999.95; units = units[1:] {
		size /= 1000
	}
	return fmt.Sprintf("%.1f %cB", size, units[0])
}
