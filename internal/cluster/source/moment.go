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

// CheckMoment returns an error unless text is a hexadecimal zxid or a time that query.ParseTime accepts.
func CheckMoment(text string) error {
	_, err := ParseMoment(text)
	return err
}

// A Moment is a point in the past that the user has specified as a zxid or a time.
type Moment struct {
	IsZxid bool
	Zxid   int64
	Time   time.Time
	Daily  bool // the time has no day yet; see resolveAtOrBefore and after
}

func cutHex(text string) (digits string, ok bool) {
	return strings.CutPrefix(strings.ToLower(text), "0x")
}

// ParseMoment parses a hexadecimal zxid or a time (see CheckMoment). A bare time of day has no date
// until ParseRange resolves it.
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

// String returns the zxid in hexadecimal, or the local date and time.
func (m Moment) String() string {
	if m.IsZxid {
		return Hex(m.Zxid)
	}
	return m.Time.In(time.Local).Format("2006-01-02 15:04:05")
}

// resolveAtOrBefore gives m a date if it is only a time of day. It picks the latest occurrence of that time at
// or before the given limit.
func (m *Moment) resolveAtOrBefore(limit time.Time) {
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

// resolveAtOrAfter gives m a date if it is only a time of day. It picks the earliest occurrence of that time
// at or after the given start.
func (m *Moment) resolveAtOrAfter(start time.Time) {
	if !m.Daily {
		return
	}
	if m.resolveAtOrBefore(start); m.Time.Before(start) {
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

// findMoment returns the last transaction at or before the zxid or time in text. If text is a time
// of day without a date, findMoment also returns the full time that it resolved to. Otherwise the
// returned time is zero.
func findMoment(dir *datadir.Dir, text string) (found datadir.Moment, asked time.Time, err error) {
	m, err := ParseMoment(text)
	if err != nil || m.IsZxid {
		return datadir.Moment{Zxid: m.Zxid}, asked, err
	}
	if m.Daily {
		m.resolveAtOrBefore(LatestIn(dir))
		asked = m.Time
	}
	if found, err = dir.Find(m.Time); err != nil {
		err = Unknown(err)
	}
	return found, asked, err
}

// Hex formats a zxid or session ID in hexadecimal, as ZooKeeper does.
func Hex(n int64) string { return fmt.Sprintf("0x%x", uint64(n)) }
