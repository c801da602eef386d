package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Remedy is something that helps against a finding.
type Remedy struct {
	Key  RemedyKey  `json:"-"` // empty if it has only words; compare ID
	Kind RemedyKind `json:"kind,omitempty"`
	// Tested tells that it has helped on a copy, and that remedies of its kind have helped on real brokers.
	Tested bool        `json:"tested"`
	Do     string      `json:"do"`             // all of it in words, as an order
	If     string      `json:"if,omitempty"`   // the condition with which Do begins
	When   []Condition `json:"when,omitempty"` // must all hold
	// Command is a command of kstate, without the cluster's address. If there is an Order, it is that
	// of the first action, not counting a look at a broker's log.
	Command string   `json:"command,omitempty"`
	Order   []Action `json:"order,omitempty"` // what to do, one after the other; nil if Do and Command say all
	// Else is what to do instead, if the condition in Do does not hold.
	Else *Remedy `json:"else,omitempty"`

	Price  string   `json:"price,omitempty"` // in words
	Harm   Harm     `json:"-"`
	Loses  []string `json:"loses,omitempty"`      // partitions that lose records by it
	More   int      `json:"loses_more,omitempty"` // how many others do
	Caveat string   `json:"caveat,omitempty"`     // what matters, and a copy can't know
	// AllLosses is Loses with the others that More counts.
	AllLosses []string `json:"-"`
	// Retreat tells that it undoes the operator's work or lowers durability, so that a cure comes before it.
	Retreat bool `json:"-"`
	// Implied tells that the case before it in a chain of Else says it already, so that a text leaves it out.
	Implied bool `json:"-"`
	// Act are the commands that do it from the screen, in order; empty if there are none.
	Act []Command `json:"-"`
}

// RemedyKey is equal for remedies that do the same in the same case, however they are worded.
type RemedyKey string

// ID is the Key. A remedy that was not made from actions has nothing but its words.
func (r *Remedy) ID() RemedyKey { return cmp.Or(r.Key, RemedyKey(r.Do)) }

// RemedyKind names what a remedy does, as in start-broker. Several things are joined by "+", in their order.
type RemedyKind string

// Harm orders the prices of remedies.
type Harm uint8

// The harms, least first.
const (
	Harmless     Harm = iota
	HarmsWrites       // producers are refused, or may be
	LosesRecords      // the newest of a partition
	LosesAll          // all records of a partition
	LosesOffsets      // records of one of Kafka's own topics
)

// Worst is the worst that the remedy does.
func (r *Remedy) Worst() Harm {
	if len(r.Loses) > 0 {
		return max(r.Harm, LosesRecords)
	}
	return r.Harm
}

// LeastHarmFirst orders remedies: cures, then retreats, then what loses records.
func LeastHarmFirst(a, b Remedy) int { return a.rank() - b.rank() }

func (r *Remedy) rank() int {
	if r.Retreat || r.Worst() >= LosesRecords {
		return int(LosesRecords + r.Worst())
	}
	return int(r.Worst())
}

// Label is the word before a remedy in a text. Only one that is tested is called a fix.
func (r *Remedy) Label() string {
	if r.Tested {
		return "Fix"
	}
	return "Try"
}

// Actions are the parts of the remedy, without its condition.
func (r *Remedy) Actions() []Action {
	if r.Order != nil {
		return r.Order
	}
	return []Action{{Do: strings.TrimPrefix(r.Do, r.If+", "), Command: r.Command}}
}

// Text says in one line how to do it, and what it costs; RemedyWriter is easier to read.
// flags name the cluster, for the commands.
func (r *Remedy) Text(flags string) string {
	var text strings.Builder
	for _, part := range r.Parts(flags) {
		text.WriteString(part.Text)
	}
	return Printable(text.String())
}

// RemedyPart is a piece of a remedy's text.
type RemedyPart struct {
	Kind RemedyPartKind
	Text string
}

// RemedyPartKind tells what a piece of a remedy's text is, so that it can be set off.
type RemedyPartKind uint8

// The kinds of pieces.
const (
	RemedyWords   RemedyPartKind = iota
	RemedyCommand                // for a shell
	RemedyPrice                  // the harm that it does
)

// Parts is Text in pieces, which are not escaped yet.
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
