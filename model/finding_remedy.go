package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Remedy describes a way to fix or mitigate the problem in a Finding.
type Remedy struct {
	Key  RemedyKey  `json:"-"` // empty for a text-only remedy; use the ID method to compare remedies
	Kind RemedyKind `json:"kind,omitempty"`
	// Tested reports whether the remedy has been verified. This means that it worked in a
	// simulation and that remedies of the same kind have worked on real brokers.
	Tested bool        `json:"tested"`
	Do     string      `json:"do"`             // the whole remedy as an imperative sentence
	If     string      `json:"if,omitempty"`   // the conditional clause that begins the Do field, if any
	When   []Condition `json:"when,omitempty"` // conditions that must all hold for the remedy to apply
	// Command is the kstate command to run, without the cluster's address. If the remedy lists its
	// actions in the Order field, the command comes from the first main action. Preparatory
	// actions, such as reading a broker's log, are skipped.
	Command string   `json:"command,omitempty"`
	Order   []Action `json:"order,omitempty"` // the actions to take, in order; nil if the Do and Command fields suffice
	// Else is the remedy to use instead if this remedy's condition doesn't hold.
	Else *Remedy `json:"else,omitempty"`

	Price  string   `json:"price,omitempty"` // description of the side effects
	Harm   Harm     `json:"-"`
	Loses  []string `json:"loses,omitempty"`      // partitions that will lose records
	More   int      `json:"loses_more,omitempty"` // number of further partitions that will lose records, beyond those listed
	Caveat string   `json:"caveat,omitempty"`     // an important limitation that a simulation can't check
	// AllLosses lists every partition that will lose records, including those omitted from the Loses field.
	AllLosses []string `json:"-"`
	// Retreat reports whether the remedy undoes the operator's work or reduces durability. Such
	// remedies are ranked after those that fix the problem outright.
	Retreat bool `json:"-"`
	// Implied reports whether this remedy is an alternative (see Else) that the preceding remedy
	// already covers. Text output omits implied remedies.
	Implied bool `json:"-"`
	// Act lists the commands that apply the remedy from the dashboard, in order. It is empty if the
	// dashboard can't apply it.
	Act []Command `json:"-"`
}

// A RemedyKey identifies a remedy by its actions and conditions, regardless of how they are worded.
type RemedyKey string

// ID returns a key that identifies the remedy, normally r.Key. A remedy that wasn't built from
// actions has no Key, so ID returns its text (r.Do) instead.
func (r *Remedy) ID() RemedyKey { return cmp.Or(r.Key, RemedyKey(r.Do)) }

// A RemedyKind names what a remedy does, such as "start-broker". For a remedy with several actions,
// the names are joined in order with "+".
type RemedyKind string

// Harm ranks the side effects of remedies by severity.
type Harm uint8

// The levels of Harm, from least to most severe.
const (
	Harmless     Harm = iota
	HarmsWrites       // writes will or may be rejected
	LosesRecords      // a partition loses its newest records
	LosesAll          // a partition loses all its records
	LosesOffsets      // one of Kafka's internal topics loses records
)

// Worst returns the most severe harm that the remedy causes. If r.Loses lists any partitions, the
// result is at least LosesRecords.
func (r *Remedy) Worst() Harm {
	if len(r.Loses) > 0 {
		return max(r.Harm, LosesRecords)
	}
	return r.Harm
}

// LeastHarmFirst is a comparison function for sorting remedies. Those that fix the problem outright
// come first. Next are those that undo the operator's work or reduce durability (see
// Remedy.Retreat). Those that lose records come last.
func LeastHarmFirst(a, b Remedy) int { return a.rank() - b.rank() }

func (r *Remedy) rank() int {
	if r.Retreat || r.Worst() >= LosesRecords {
		return int(LosesRecords + r.Worst())
	}
	return int(r.Worst())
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
	return []Action{{Do: strings.TrimPrefix(r.Do, r.If+", "), Command: r.Command}}
}

// Text returns the remedy's steps and side effects on one line. It appends the given flags, which identify
// the cluster, to any kstate commands. For a more readable multi-line layout, use RemedyWriter.
func (r *Remedy) Text(flags string) string {
	var text strings.Builder
	for _, part := range r.Parts(flags) {
		text.WriteString(part.Text)
	}
	return Printable(text.String())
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
	RemedyWords   RemedyPartKind = iota
	RemedyCommand                // a shell command
	RemedyPrice                  // a description of side effects
)

// Parts is like Text, but returns the text in segments and doesn't escape unprintable characters.
func (r *Remedy) Parts(flags string) (out []RemedyPart) {
	add := func(k RemedyPartKind, text string) { out = append(out, RemedyPart{k, text}) }
	if r.If != "" {
		add(RemedyWords, r.If+", ")
	}
	actions, then := r.Actions(), ", then "
	if slices.ContainsFunc(actions, func(a Action) bool { return a.Command != "" }) {
		then = "; then "
	}
	for i, a := range actions {
		if i > 0 {
			add(RemedyWords, then)
		}
		if add(RemedyWords, a.Do); a.Command != "" {
			add(RemedyWords, ": ")
			add(RemedyCommand, a.CommandLine(flags))
		}
	}
	if price := r.priceText(); price != "" {
		add(RemedyWords, "; ")
		add(RemedyPrice, price)
	}
	if r.Caveat != "" {
		add(RemedyWords, "; "+r.Caveat)
	}
	return out
}

func (r *Remedy) priceText() string {
	if r.Price != "" || len(r.Loses) == 0 {
		return r.Price
	}
	text := "records will be lost from " + strings.Join(r.Loses, ", ")
	if r.More > 0 {
		text += fmt.Sprintf(" and %d more", r.More)
	}
	return text
}
