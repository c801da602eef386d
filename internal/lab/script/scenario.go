package script

import (
	"fmt"
	"strings"
	"time"

	"kstate/model/command"
)

// A Scenario is a parsed scenario script.
type Scenario struct {
	Name    string // the file name without number and extension; not part of the text
	Title   string
	Goal    string // what to achieve, if the scenario is an exercise
	Teaches []string
	Hints   []string

	// The cluster.
	Brokers        int // how many; their ids start at 1
	Special        []BrokerOverrides
	Topics         []command.CreateTopic
	Records        int                      // how many each partition of Topics starts with
	Settings       []command.ChangeSetting  // for the controller and all brokers, from the start
	Protocol       string                   // inter.broker.protocol.version, or "" for the newest
	ClientListener string                   // the name of a second listener of all brokers, if they have one
	Times          map[string]time.Duration // overrides DefaultTimes

	// The sections of statements.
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

// BrokerOverrides holds a scenario's per-broker overrides, such as the rack or the number of log directories.
type BrokerOverrides struct {
	Broker   int32
	Rack     string // "" for no rack
	LogDirs  int    // 0 for the default of one
	Protocol string // its inter-broker protocol, or "" for the scenario's
}

// The names of the times that a scenario may set.
const (
	SessionTime    = "session"     // ZooKeeper session timeout of brokers and controller
	BuryTime       = "bury"        // how long the session of a killed broker stays alive
	LagTime        = "lag"         // replica.lag.time.max.ms
	CatchUpTime    = "catch-up"    // how long a follower needs to catch up
	FileDeleteTime = "file-delete" // file.delete.delay.ms
	PatienceTime   = "patience"    // how long until, wait idle and eventually may take
)

// DefaultTimes are used for the times that a scenario does not set.
var DefaultTimes = map[string]time.Duration{
	SessionTime:    20 * time.Second,
	BuryTime:       300 * time.Millisecond,
	LagTime:        2 * time.Second,
	CatchUpTime:    200 * time.Millisecond,
	FileDeleteTime: time.Minute,
	PatienceTime:   30 * time.Second,
}

// timeNames lists the times in the order in which they are printed.
var timeNames = []string{SessionTime, BuryTime, LagTime, CatchUpTime, FileDeleteTime, PatienceTime}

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
type Act struct{ Command command.Command }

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

func (a *Act) String() string { return command.Text(a.Command) }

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
	s.writeHeader(&b)
	writeSection(&b, "start", s.Start)
	writeSection(&b, "reached", s.Reached)
	writeSection(&b, "solution", s.Solution)
	return b.String()
}

func (s *Scenario) writeHeader(b *strings.Builder) {
	writeProse(b, "title", s.Title)
	writeProse(b, "goal", s.Goal)
	for _, lesson := range s.Teaches {
		writeProse(b, "teaches", lesson)
	}
	for _, hint := range s.Hints {
		writeProse(b, "hint", hint)
	}

	fmt.Fprintf(b, "brokers %d\n", s.Brokers)
	if s.Protocol != "" {
		fmt.Fprintf(b, "protocol %s\n", command.QuoteWord(s.Protocol))
	}
	if s.ClientListener != "" {
		fmt.Fprintf(b, "listener %s\n", command.QuoteWord(s.ClientListener))
	}
	if s.Records > 0 {
		fmt.Fprintf(b, "records %d\n", s.Records)
	}

	for _, overrides := range s.Special {
		fmt.Fprintln(b, overrides)
	}
	for _, topic := range s.Topics { // written like the statement "create topic ...", without its verb
		fmt.Fprintln(b, strings.TrimPrefix(command.Text(topic), "create "))
	}
	for _, setting := range s.Settings {
		fmt.Fprintln(b, command.Text(setting))
	}
	for _, name := range timeNames {
		if d, ok := s.Times[name]; ok {
			fmt.Fprintf(b, "%s %s\n", name, d)
		}
	}
}

func writeProse(b *strings.Builder, keyword, text string) {
	if text != "" {
		fmt.Fprintf(b, "%s %s\n", keyword, text)
	}
}

func writeSection(b *strings.Builder, name string, lines []Line) {
	if len(lines) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s:\n", name)
	for _, line := range lines {
		fmt.Fprintf(b, "  %s\n", line.Do)
	}
}

// String returns the broker's settings as a line of script.
func (x BrokerOverrides) String() string {
	s := fmt.Sprintf("broker %d", x.Broker)
	if x.Rack != "" {
		s += " rack " + command.QuoteWord(x.Rack)
	}
	if x.LogDirs != 0 {
		s += fmt.Sprintf(" dirs %d", x.LogDirs)
	}
	if x.Protocol != "" {
		s += " protocol " + command.QuoteWord(x.Protocol)
	}
	return s
}
