package cli

import (
	"fmt"
	"slices"
	"strings"

	. "kstate/internal/testkit/clitest"
)

// auditFinding is one of the problems in audit --json.
type auditFinding map[string]any

func (f auditFinding) commands() (all string) {
	fixes, _ := f["fix"].([]any)
	for _, fix := range fixes {
		all += fmt.Sprintln(fix.(map[string]any)["command"])
	}
	return all
}

type auditReport struct {
	Problems []auditFinding
	output   Output
}

// alarms are the kinds of the errors and warnings, sorted.
func (a *auditReport) alarms() (kinds []string) {
	for _, f := range a.Problems {
		if f["severity"] != "info" {
			kinds = append(kinds, f["kind"].(string))
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// only is the one finding of a kind; nil if there are none or several.
func (a *auditReport) only(kind string) auditFinding {
	found := slices.DeleteFunc(slices.Clone(a.Problems), func(f auditFinding) bool { return f["kind"] != kind })
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// has checks a fact such as "stray-replica broker=3 partition=orders-0", or "alarms a b" for all alarms.
func (a *auditReport) has(fact string) bool {
	words := strings.Fields(fact)
	if words[0] == "alarms" {
		return slices.Equal(a.alarms(), words[1:])
	}
	f := a.only(words[0])
	return f != nil && !slices.ContainsFunc(words[1:], func(field string) bool {
		name, want, _ := strings.Cut(field, "=")
		return strings.ReplaceAll(fmt.Sprint(f[name]), " ", ",") != want
	})
}

// passesByItself finds the alarms that ZooKeeper rightly shows for a moment while leaders move.
func passesByItself(kind string) bool {
	return strings.HasPrefix(kind, "reassignment-") || strings.HasPrefix(kind, "isr-notifications-") || kind == "under-replicated"
}
