package source

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kstate/internal/query"
	"kstate/internal/zk/datadir"
)

// MomentHelp gives examples of what CheckMoment accepts.
const MomentHelp = "03:12, 2026-12-17T03:12:00Z or 0x1f"

// CheckMoment returns an error unless text is a hexadecimal zxid or a time that query.ParseTime accepts.
func CheckMoment(text string) error {
	_, err := ParseMoment(text)
	return err
}

// A Moment is a point in the past that the user has specified as a zxid or a time.
type Moment struct {
	IsZxid bool // selects between Zxid and Time
	Zxid   int64
	Time   time.Time
	Daily  bool // Time is only a time of day, whose date has yet to be resolved
}

// ParseMoment parses a hexadecimal zxid or a time (see CheckMoment). A bare time of day has no date
// until ParseRange resolves it.
func ParseMoment(text string) (Moment, error) {
	if digits, isHex := strings.CutPrefix(strings.ToLower(text), "0x"); isHex {
		zxid, err := strconv.ParseInt(digits, 16, 64)
		if err != nil || zxid < 0 {
			return Moment{}, fmt.Errorf("0x%s: not a zxid; an example: 0x1f", digits)
		}
		return Moment{IsZxid: true, Zxid: zxid}, nil
	}

	at, daily, err := query.ParseTime(text, time.Now())
	m := Moment{Time: at, Daily: daily}
	switch {
	case errors.Is(err, query.ErrNoTime):
		return m, errors.New(text + ": neither a time nor a zxid; examples: " + MomentHelp)
	case err != nil:
		return m, fmt.Errorf("%s: %w", text, err)
	}
	return m, nil
}

// String returns the zxid in hexadecimal, or the local date and time.
func (m Moment) String() string {
	if m.IsZxid {
		return Hex(m.Zxid)
	}
	return m.Time.In(time.Local).Format("2006-01-02 15:04:05")
}

// resolveAtOrBefore gives m a date if it is only a time of day. It picks the latest occurrence of
// that time at or before limit.
func (m *Moment) resolveAtOrBefore(limit time.Time) {
	if !m.Daily {
		return
	}

	year, month, day := limit.In(time.Local).Date()
	hour, minute, second := m.Time.Clock()
	nanos := m.Time.Nanosecond()

	m.Daily = false
	m.Time = time.Date(year, month, day, hour, minute, second, nanos, time.Local)
	if m.Time.After(limit) {
		m.Time = time.Date(year, month, day-1, hour, minute, second, nanos, time.Local)
	}
}

// resolveAtOrAfter gives m a date if it is only a time of day. It picks the earliest occurrence of
// that time at or after start.
func (m *Moment) resolveAtOrAfter(start time.Time) {
	if !m.Daily {
		return
	}

	m.resolveAtOrBefore(start)
	if m.Time.Before(start) {
		m.Time = m.Time.AddDate(0, 0, 1)
	}
}

// Latest returns the latest time that a time of day without a date can refer to. Its arguments are
// the time of the last logged transaction and the current time. If the transaction is less than a
// day old, Latest returns the current time, because the cluster may just be quiet. Otherwise it
// returns an hour after the transaction, because the logs were probably copied around then.
func Latest(end, now time.Time) time.Time {
	if now.After(end) && now.Before(end.AddDate(0, 0, 1)) {
		return now
	}
	return end.Add(time.Hour)
}

// LatestIn is like Latest for the transaction logs in dir.
func LatestIn(dir *datadir.Dir) time.Time { return Latest(time.UnixMilli(dir.Ends), time.Now()) }

// findMoment returns the last transaction at or before the zxid or time in text, and what text means.
// A time of day has its date there, but is still marked as Daily.
func findMoment(dir *datadir.Dir, text string) (found datadir.Moment, asked Moment, err error) {
	asked, err = ParseMoment(text)
	if err != nil {
		return found, asked, err
	}
	if asked.IsZxid {
		return datadir.Moment{Zxid: asked.Zxid}, asked, nil
	}

	dated := asked
	dated.resolveAtOrBefore(LatestIn(dir))
	asked.Time = dated.Time

	found, err = dir.Find(asked.Time)
	if err != nil {
		return found, asked, Unknown(err)
	}
	return found, asked, nil
}

// Hex formats a zxid or session ID in hexadecimal, as ZooKeeper does.
func Hex(n int64) string { return fmt.Sprintf("0x%x", uint64(n)) }
