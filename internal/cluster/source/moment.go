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

// MomentHelp says what CheckMoment accepts.
const MomentHelp = "03:12, 2026-12-17T03:12:00Z or 0x1f"

// CheckMoment says what is wrong with a text that names a moment: a zxid in hexadecimal, or a
// time that query.ParseTime reads.
func CheckMoment(text string) error {
	_, err := ParseMoment(text)
	return err
}

// Moment is a point in the past that the user has named: a transaction or a time.
type Moment struct {
	IsZxid bool
	Zxid   int64
	Time   time.Time
	Daily  bool // the time has no day yet; see before and after
}

func cutHex(text string) (digits string, ok bool) {
	return strings.CutPrefix(strings.ToLower(text), "0x")
}

// ParseMoment reads a text that CheckMoment accepts. A time of day has no day yet: ParseRange gives
// it one.
func ParseMoment(text string) (m Moment, err error) {
	if digits, ok := cutHex(text); ok {
		zxid, err := strconv.ParseInt(digits, 16, 64)
		if err != nil || zxid < 0 {
			return m, fmt.Errorf("0x%s: not a zxid; an example: 0x1f", digits)
		}
		return Moment{IsZxid: true, Zxid: zxid}, nil
	}
	switch m.Time, m.Daily, err = query.ParseTime(text, time.Now()); {
	case errors.Is(err, query.ErrNoTime):
		return m, errors.New(text + ": neither a time nor a zxid; examples: " + MomentHelp)
	case err != nil:
		return m, fmt.Errorf("%s: %w", text, err)
	}
	return m, nil
}

// String is the zxid or the time with its day.
func (m Moment) String() string {
	if m.IsZxid {
		return Hex(m.Zxid)
	}
	return m.Time.In(time.Local).Format("2006-01-02 15:04:05")
}

// before gives a time of day its day: the last one on which it is not after a limit.
func (m *Moment) before(limit time.Time) {
	if !m.Daily {
		return
	}
	limit, clock := limit.In(time.Local), m.Time
	day := func(d int) time.Time {
		return time.Date(limit.Year(), limit.Month(), d, clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), time.Local)
	}
	if m.Time, m.Daily = day(limit.Day()), false; m.Time.After(limit) {
		m.Time = day(limit.Day() - 1)
	}
}

// after gives a time of day its day: the first one on which it is not before a start.
func (m *Moment) after(start time.Time) {
	if !m.Daily {
		return
	}
	if m.before(start); m.Time.Before(start) {
		m.Time = m.Time.AddDate(0, 0, 1)
	}
}

// Latest is the latest time that a time of day can mean. While a cluster is quiet, its logs
// don't grow: if they end within the last day, it is now. Older data is probably a copy, which
// was made soon after its last transaction.
func Latest(end, now time.Time) time.Time {
	if now.After(end) && now.Before(end.AddDate(0, 0, 1)) {
		return now
	}
	return end.Add(time.Hour)
}

// LatestIn is Latest for the transactions in a data directory.
func LatestIn(dir *datadir.Dir) time.Time { return Latest(time.UnixMilli(dir.Ends), time.Now()) }

// findMoment finds the transaction after which the tree was that of a moment. asked is the time
// that a time of day was taken for, and else zero.
func findMoment(dir *datadir.Dir, text string) (found datadir.Moment, asked time.Time, err error) {
	m, err := ParseMoment(text)
	if err != nil || m.IsZxid {
		return datadir.Moment{Zxid: m.Zxid}, asked, err
	}
	if m.Daily {
		m.before(LatestIn(dir))
		asked = m.Time
	}
	if found, err = dir.Find(m.Time); err != nil {
		err = Unknown(err)
	}
	return found, asked, err
}

// Hex writes a zxid or a session as ZooKeeper does.
func Hex(n int64) string { return fmt.Sprintf("0x%x", uint64(n)) }
