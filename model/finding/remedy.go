package finding

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"kstate/internal/util/shell"
	"kstate/model/command"
)

// A Remedy tells the operator how to fix or mitigate the problem in a Finding.
type Remedy struct {
	Key  RemedyKey  `json:"-"` // empty for a text-only remedy; use the ID method to compare remedies
	Kind RemedyKind `json:"kind,omitempty"`

	// Simulated reports whether the remedy solved the problem in a simulation. It is never set in Else.
	Simulated bool `json:"-"`
	// CountsAsFix makes the remedy one of a finding's fixes even if it wasn't simulated; see Remedies.Fixes.
	CountsAsFix bool `json:"-"`
	// Steps holds the changes that simulate the remedy. It is nil if it can't be simulated, and in Else.
	Steps []Change `json:"-"`

	// Tested reports whether the remedy has been verified. This means that it worked in a
	// simulation and that remedies of the same kind have worked on real brokers.
	Tested bool `json:"tested"`

	Do   string      `json:"do"`             // the whole remedy as an imperative sentence
	If   string      `json:"if,omitempty"`   // the conditional clause that begins the Do field, if any
	When []Condition `json:"when,omitempty"` // conditions that must all hold for the remedy to apply

	// Command is the kstate command to run, without the cluster's address. If the remedy lists its
	// actions in the Order field, the command comes from the first main action. Preparatory
	// actions, such as reading a broker's log, are skipped.
	Command shell.Args `json:"command,omitempty"`
	// Order lists the actions to take, in order. It is nil if the Do and Command fields suffice.
	Order []Action `json:"order,omitempty"`

	// Else is the remedy to use instead if this remedy's condition doesn't hold.
	Else *Remedy `json:"else,omitempty"`

	SideEffects Clauses  `json:"price,omitempty"`      // the side effects, worst first
	Harm        Harm     `json:"-"`                    // the severity of the side effects; see also Worst
	Loses       []string `json:"loses,omitempty"`      // partitions that will lose records
	More        int      `json:"loses_more,omitempty"` // number of further partitions that will lose records
	Caveat      Clauses  `json:"caveat,omitempty"`     // important limitations that a simulation can't check

	// AllLosses lists every partition that will lose records, including those omitted from the Loses field.
	AllLosses []string `json:"-"`

	// Retreat reports whether the remedy undoes the operator's work or reduces durability. Such
	// remedies are ranked after others that do the same harm.
	Retreat bool `json:"-"`

	// Implied reports whether this remedy is an alternative (see Else) that the preceding remedy
	// already covers. Text output omits implied remedies.
	Implied bool `json:"-"`

	// DashboardCommands lists the commands that apply the remedy from the dashboard, in order. It is empty if the
	// dashboard can't apply it.
	DashboardCommands []command.Command `json:"-"`
}

// Clauses lists a remedy's side effects or caveats. In JSON they are one string, as returned by String.
type Clauses []string

// String joins the clauses into one sentence.
func (c Clauses) String() string { return strings.Join(c, "; ") }

// MarshalText implements encoding.TextMarshaler.
func (c Clauses) MarshalText() ([]byte, error) { return []byte(c.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler. The whole text becomes one clause.
func (c *Clauses) UnmarshalText(text []byte) error {
	*c = Clauses(nil).With(string(text))
	return nil
}

// With returns c followed by the given clauses, except for empty and repeated ones. It doesn't modify c.
func (c Clauses) With(more ...string) Clauses {
	c = slices.Clip(c)
	for _, clause := range more {
		if clause != "" && !slices.Contains(c, clause) {
			c = append(c, clause)
		}
	}
	return c
}

// A RemedyKey identifies a remedy by its actions and conditions, regardless of how they are worded.
type RemedyKey string

// ID returns a key that identifies the remedy, normally r.Key. A remedy that wasn't built from
// actions has no Key, so ID returns its text (r.Do) instead.
func (r *Remedy) ID() RemedyKey { return cmp.Or(r.Key, RemedyKey(r.Do)) }

// ReadsLike reports whether r and other tell the operator exactly the same, however each was verified.
func (r Remedy) ReadsLike(other Remedy) bool {
	r.Simulated = other.Simulated
	r.CountsAsFix = other.CountsAsFix
	r.Steps = other.Steps
	return reflect.DeepEqual(r, other)
}

// A RemedyKind names what a remedy does, such as "start-broker". For a remedy with several actions,
// the names are joined in order with "+".
type RemedyKind string

// RetireBroker is the kind of a remedy that moves every replica off a broker that is gone for good.
const RetireBroker RemedyKind = "retire-broker"

// Harm ranks the side effects of remedies by severity.
type Harm uint8

// The levels of Harm, from least to most severe.
const (
	Harmless      Harm = iota
	MayHarmWrites      // writes may be rejected, depending on something that isn't known
	HarmsWrites        // writes will be rejected
	LosesRecords       // a partition loses its newest records
	LosesAll           // a partition loses all its records
	LosesOffsets       // one of Kafka's internal topics loses records
)

// ConcernsOnlyWrites reports whether h is a harm to writes, whether certain or possible.
func (h Harm) ConcernsOnlyWrites() bool { return h == MayHarmWrites || h == HarmsWrites }

// Worst returns the most severe harm that the remedy causes. If r.Loses lists any partitions, the
// result is at least LosesRecords.
func (r *Remedy) Worst() Harm {
	if len(r.Loses) > 0 {
		return max(r.Harm, LosesRecords)
	}
	return r.Harm
}

// LeastHarmFirst is the comparison function that orders all remedies. One that can neither lose records nor stop
// writes comes first, even if it is a retreat. Of two that do the same harm, the retreat comes second. Retiring a
// broker comes last, because it is only for the case that no other remedy is possible.
func LeastHarmFirst(a, b Remedy) int {
	return cmp.Or(
		TrueLast(a.Kind == RetireBroker, b.Kind == RetireBroker),
		cmp.Compare(a.Worst(), b.Worst()),
		TrueLast(a.Retreat, b.Retreat),
	)
}

// TrueLast compares two booleans, ordering false before true.
func TrueLast(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// Label returns the word that introduces the remedy in text output, which is "Fix" if the remedy is
// tested and "Try" otherwise.
func (r *Remedy) Label() string {
	if r.Tested {
		return "Fix"
	}
	return "Try"
}

// Actions returns the remedy's steps without its condition. If r.Order is nil, it returns a single
// action built from r.Do and r.Command.
func (r *Remedy) Actions() []Action {
	if r.Order != nil {
		return r.Order
	}
	withoutCondition := strings.TrimPrefix(r.Do, r.If+", ")
	return []Action{{Do: withoutCondition, Command: r.Command}}
}

// A RemedyPart is a segment of a remedy's text.
type RemedyPart struct {
	Kind RemedyPartKind
	Text string
}

// A RemedyPartKind classifies a segment of a remedy's text so that it can be highlighted.
type RemedyPartKind uint8

// The kinds of RemedyPart.
const (
	RemedyWords       RemedyPartKind = iota // ordinary text
	RemedyCommand                           // a shell command
	RemedySideEffects                       // a description of side effects
)

// StatedSideEffects returns r.SideEffects. If that is empty, it describes the losses in r.Loses
// instead, if any.
func (r *Remedy) StatedSideEffects() Clauses {
	if len(r.SideEffects) > 0 || len(r.Loses) == 0 {
		return r.SideEffects
	}

	text := "records will be lost from " + strings.Join(r.Loses, ", ")
	if r.More > 0 {
		text += fmt.Sprintf(" and %d more", r.More)
	}
	return Clauses{text}
}
