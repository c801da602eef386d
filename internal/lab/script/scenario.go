package script

import (
	"fmt"
	"strings"
	"time"

	"kstate/model"
)

// A Scenario is a parsed scenario script.
type Scenario struct {
	Name    string // the file name without number and extension; not part of the text
	Title   string
	Goal    string // what to achieve, if the scenario is an exercise
	Teaches []string
	Hints   []string

	Brokers        int // how many; their ids start at 1
	Special        []Special
	Topics         []model.CreateTopic
	Records        int                   // how many each partition of Topics starts with
	Settings       []model.ChangeSetting // for the controller and all brokers, from the start
	Protocol       string                // inter.broker.protocol.version; empty: the newest
	ClientListener string                // the name of a second listener of all brokers; empty: they have one
	Times          map[string]time.Duration

	Start    []Line // sets up the situation
	Reached  []Line // the goal, as expectations
	Solution []Line

	settingLines []int // the line of each entry in Settings
}

// SettingLine returns the line number of Settings[i], starting at 1. It returns 0 if the
// scenario was not parsed from a text.
func (s *Scenario) SettingLine(i int) int {
	if i < len(s.settingLines) {
		return s.settingLines[i]
	}
	return 0
}

// Special holds a scenario's per-broker overrides, such as the rack or the number of log directories.
type Special struct {
	Broker   int32
	Rack     string // empty: none
	LogDirs  int    // 0: one
	Protocol string // its own inter-broker protocol; empty: the scenario's
}

// The times that a scenario may set, with their defaults.
const (
	SessionTime    = "session"     // ZooKeeper session timeout of brokers and controller
	BuryTime       = "bury"        // how long the session of a killed broker stays alive
	LagTime        = "lag"         // replica.lag.time.max.ms
	CatchUpTime    = "catch-up"    // how long a follower needs to catch up
	FileDeleteTime = "file-delete" // file.delete.delay.ms
	PatienceTime   = "patience"    // how long until, wait idle and eventually may take
)

// DefaultTimes are used for the times that a scenario does not set.
var DefaultTimes = map[string]time.Duration{SessionTime: 20 * time.Second, BuryTime: 300 * time.Millisecond, LagTime: 2 * time.Second,
	CatchUpTime: 200 * time.Millisecond, FileDeleteTime: time.Minute, PatienceTime: 30 * time.Second}

var timeOrder = []string{SessionTime, BuryTime, LagTime, CatchUpTime, FileDeleteTime, PatienceTime}

// Time returns the named duration from s.Times, or its default if the scenario doesn't set it.
func (s *Scenario) Time(name string) time.Duration {
	if d, ok := s.Times[name]; ok {
		return d
	}
	return DefaultTimes[name]
}

// A Line is a statement together with its line number.
type Line struct {
	Number int // in the text, from 1
	Do     Statement
}

// A Statement is an *Act, *Wait, *Expect or *Say. Its String method returns it in script syntax.
type Statement interface {
	String() string
	statement()
}

// An Act is a statement that executes a command.
type Act struct{ Command model.Command }

// A Wait is a statement that waits for a fixed time or until the lab is idle.
type Wait struct {
	Idle bool
	For  time.Duration
}

// An Expect is a statement that asserts a condition or its negation, either immediately or eventually.
type Expect struct {
	Eventually bool
	Not        bool
	Condition  Condition
}

// A Say is a statement that shows a message to the user.
type Say struct{ Text string }

func (*Act) statement()    {}
func (*Wait) statement()   {}
func (*Expect) statement() {}
func (*Say) statement()    {}

func (a *Act) String() string { return model.CommandText(a.Command) }

func (w *Wait) String() string {
	if w.Idle {
		return "wait idle"
	}
	return "wait " + w.For.String()
}

func (e *Expect) String() string {
	s := "expect "
	if e.Eventually {
		s += "eventually "
	}
	if e.Not {
		s += "not "
	}
	return s + e.Condition.String()
}

func (s *Say) String() string { return "say " + s.Text }

// String formats the scenario as a script. Parsing the result yields the same scenario, apart from
// line numbers.
func (s *Scenario) String() string {
	var b strings.Builder
	put := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	text := func(word, value string) {
		if value != "" {
			put("%s %s", word, value)
		}
	}
	text("title", s.Title)
	text("goal", s.Goal)
	for _, t := range s.Teaches {
		text("teaches", t)
	}
	for _, t := range s.Hints {
		text("hint", t)
	}
	put("brokers %d", s.Brokers)
	if s.Protocol != "" {
		put("protocol %s", model.QuoteWord(s.Protocol))
	}
	if s.ClientListener != "" {
		put("listener %s", model.QuoteWord(s.ClientListener))
	}
	if s.Records > 0 {
		put("records %d", s.Records)
	}
	for _, x := range s.Special {
		put("%s", x)
	}
	for _, t := range s.Topics {
		put("%s", strings.TrimPrefix(model.CommandText(t), "create "))
	}
	for _, c := range s.Settings {
		put("%s", model.CommandText(c))
	}
	for _, name := range timeOrder {
		if d, ok := s.Times[name]; ok {
			put("%s %s", name, d)
		}
	}
	for _, part := range []struct {
		name  string
		lines []Line
	}{{"start", s.Start}, {"reached", s.Reached}, {"solution", s.Solution}} {
		if len(part.lines) == 0 {
			continue
		}
		put("\n%s:", part.name)
		for _, l := range part.lines {
			put("  %s", l.Do)
		}
	}
	return b.String()
}

// String returns the broker's settings as a line of script.
func (x Special) String() string {
	s := fmt.Sprintf("broker %d", x.Broker)
	if x.Rack != "" {
		s += " rack " + model.QuoteWord(x.Rack)
	}
	if x.LogDirs != 0 {
		s += fmt.Sprintf(" dirs %d", x.LogDirs)
	}
	if x.Protocol != "" {
		s += " protocol " + model.QuoteWord(x.Protocol)
	}
	return s
}
