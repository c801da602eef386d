package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// A Remedy describes a way to fix or mitigate the problem in a Finding.
type Remedy struct {
	Key  RemedyKey  `json:"-"` // empty for a text-only remedy; use ID to compare remedies
	Kind RemedyKind `json:"kind,omitempty"`
	// Tested reports whether the remedy has been verified. This means that it worked in a
	// simulation and that remedies of the same kind have worked on real brokers.
	Tested bool        `json:"tested"`
	Do     string      `json:"do"`             // the whole remedy as an imperative sentence
	If     string      `json:"if,omitempty"`   // the conditional clause at the start of Do, if any
	When   []Condition `json:"when,omitempty"` // conditions that must all hold for the remedy to apply
	// Command is the kstate command to run, without the cluster's address. If Order is set, Command
	// is taken from its first action that isn't merely preparation, such as reading a broker's log.
	Command string   `json:"command,omitempty"`
	Order   []Action `json:"order,omitempty"` // the actions to take, in order; nil if Do and Command are sufficient
	// Else is the remedy to use instead if the condition in Do doesn't hold.
	Else *Remedy `json:"else,omitempty"`

	Price  string   `json:"price,omitempty"` // description of the side effects
	Harm   Harm     `json:"-"`
	Loses  []string `json:"loses,omitempty"`      // partitions that will lose records
	More   int      `json:"loses_more,omitempty"` // number of additional partitions that will lose records but aren't in Loses
	Caveat string   `json:"caveat,omitempty"`     // an important limitation that a simulation can't check
	// AllLosses lists every partition that will lose records, including those that are only counted in More.
	AllLosses []string `json:"-"`
	// Retreat reports whether the remedy undoes the operator's work or reduces durability. Such
	// remedies are ranked after those that fix the problem outright.
	Retreat bool `json:"-"`
	// Implied reports whether the previous case in the Else chain already covers this one, so text
	// output omits it.
	Implied bool `json:"-"`
	// Act lists the commands that apply the remedy from the dashboard, in order. It is empty if the
	// dashboard can't apply it.
	Act []Command `json:"-"`
}

// A RemedyKey identifies a remedy by its actions and conditions, regardless of how they are worded.
type RemedyKey string

// ID returns r.Key, or the text in r.Do if the remedy wasn't built from actions and so has no key.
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

// Worst returns the most severe harm that the remedy causes, taking r.Loses into account.
func (r *Remedy) Worst() Harm {
	if len(r.Loses) > 0 {
		return max(r.Harm, LosesRecords)
	}
	return r.Harm
}

// LeastHarmFirst is a comparison function for sorting remedies. Remedies that fix the problem
// outright come first, then those marked Retreat, and finally those that lose records.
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
// action built from Do and Command.
func (r *Remedy) Actions() []Action {
	if r.Order != nil {
		return r.Order
	}
	return []Action{{Do: strings.TrimPrefix(r.Do, r.If+", "), Command: r.Command}}
}

// Text returns the remedy's steps and side effects on one line. The flags identify the cluster in
// any kstate commands. For a more readable multi-line layout, use RemedyWriter.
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
