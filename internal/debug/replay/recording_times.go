package replay

import (
	"fmt"
	"time"

	"kstate/internal/cluster/source"
)

// checkTimes fails if one of the times that the user typed is a zxid, which s can't be searched for.
// If one is a time of day, such as "14:30", it returns the latest time that this can refer to.
// Otherwise it returns the zero time, which saves a playback.
func checkTimes(s *Source, texts ...string) (latest time.Time, err error) {
	for _, text := range texts {
		point, _ := source.ParseMoment(text) // A syntax error is reported when text is parsed again.
		if point.IsZxid {
			return time.Time{}, fmt.Errorf("%s: only ZooKeeper's data can be searched by zxid; give a time", text)
		}

		if isTimeOfDay := point.Daily; isTimeOfDay && latest.IsZero() {
			latest, err = s.latestTime()
			if err != nil {
				return time.Time{}, err
			}
		}
	}
	return latest, nil
}

// latestTime returns the latest time that a time of day can refer to in s. That depends on when s
// ends, so it takes a whole playback.
func (s *Source) latestTime() (time.Time, error) {
	endMillis, err := s.EndMillis()
	if err != nil {
		return time.Time{}, err
	}
	return source.Latest(time.UnixMilli(endMillis), time.Now()), nil
}

// parseTimeSpan parses the range between two times, either of which may be empty. A time of day is
// resolved relative to latest.
func parseTimeSpan(latest time.Time, fromText, toText string) (Span, error) {
	from, to, err := source.ParseRange(latest, fromText, toText)
	if err != nil {
		return Span{}, err
	}

	var span Span
	if from != nil {
		span.From = from.Time.UnixMilli()
	}
	if to != nil {
		span.To = to.Time.UnixMilli()
	}
	return span, nil
}

// parseOpeningPoint parses a time or a zxid, as the start of an open-ended range. It returns nil if
// text is empty.
func parseOpeningPoint(latest time.Time, text string) (*source.Moment, error) {
	start, _, err := source.ParseRange(latest, text, "")
	return start, err
}
