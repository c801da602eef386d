package app

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"kstate/internal/zk/datadir"
)

// MomentHelp says what CheckMoment accepts.
const MomentHelp = "03:12, 2026-12-17T03:12:00Z or 0x1f"

// CheckMoment says what is wrong with a text that names a moment: a zxid in hexadecimal, a
// time in RFC 3339, or a local time with or without a day.
func CheckMoment(text string) error {
	_, err := parseMoment(text)
	return err
}

// moment is one that somebody has named: a transaction or a time.
type moment struct {
	isZxid bool
	zxid   int64
	time   time.Time
	daily  bool // the time has no day yet; see on and after
}

func cutHex(text string) (digits string, ok bool) {
	return strings.CutPrefix(strings.ToLower(text), "0x")
}

func parseMoment(text string) (m moment, err error) {
	if digits, ok := cutHex(text); ok {
		zxid, err := strconv.ParseInt(digits, 16, 64)
		if err != nil || zxid < 0 {
			return m, fmt.Errorf("0x%s: not a zxid; an example: 0x1f", digits)
		}
		return moment{isZxid: true, zxid: zxid}, nil
	}
	for _, layout := range []string{time.RFC3339Nano, "2006-01-02T15:04:05", "2006-01-02 15:04:05", "2006-01-02T15:04", "2006-01-02 15:04"} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return moment{time: at}, nil
		}
	}
	for _, layout := range []string{"15:04:05", "15:04"} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return moment{time: at, daily: true}, nil
		}
	}
	return m, errors.New(text + ": neither a time nor a zxid; examples: " + MomentHelp)
}

// String is the zxid or the time with its day.
func (m moment) String() string {
	if m.isZxid {
		return hex(m.zxid)
	}
	return m.time.In(time.Local).Format("2006-01-02 15:04:05")
}

// before gives a time of day its day: the last one on which it is not after a limit.
func (m *moment) before(limit time.Time) {
	if !m.daily {
		return
	}
	limit, clock := limit.In(time.Local), m.time
	day := func(d int) time.Time {
		return time.Date(limit.Year(), limit.Month(), d, clock.Hour(), clock.Minute(), clock.Second(), clock.Nanosecond(), time.Local)
	}
	if m.time, m.daily = day(limit.Day()), false; m.time.After(limit) {
		m.time = day(limit.Day() - 1)
	}
}

// after gives a time of day its day: the first one on which it is not before a start.
func (m *moment) after(start time.Time) {
	if !m.daily {
		return
	}
	if m.before(start); m.time.Before(start) {
		m.time = m.time.AddDate(0, 0, 1)
	}
}

// latest is the latest time that a time of day can mean. While a cluster is quiet, its logs
// don't grow: if they end within the last day, it is now. Older data is probably a copy, which
// was made soon after its last transaction.
func latest(end, now time.Time) time.Time {
	if now.After(end) && now.Before(end.AddDate(0, 0, 1)) {
		return now
	}
	return end.Add(time.Hour)
}

func latestIn(dir *datadir.Dir) time.Time { return latest(time.UnixMilli(dir.Ends), time.Now()) }

// findMoment finds the transaction after which the tree was that of a moment. asked is the time
// that a time of day was taken for, and else zero.
func findMoment(dir *datadir.Dir, text string) (found datadir.Moment, asked time.Time, err error) {
	m, err := parseMoment(text)
	if err != nil || m.isZxid {
		return datadir.Moment{Zxid: m.zxid}, asked, err
	}
	if m.daily {
		m.before(latestIn(dir))
		asked = m.time
	}
	if found, err = dir.Find(m.time); err != nil {
		err = unknown(err)
	}
	return found, asked, err
}
