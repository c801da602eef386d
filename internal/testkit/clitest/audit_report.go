package clitest

import (
	"fmt"
	"slices"
	"strings"
)

// AuditFinding is one of the problems in audit --json.
type AuditFinding map[string]any

func (f AuditFinding) Commands() (all string) {
	fixes, _ := f["fix"].([]any)
	for _, fix := range fixes {
		all += fmt.Sprintln(fix.(map[string]any)["command"])
	}
	return all
}

type AuditReport struct {
	Problems []AuditFinding
	Output   Output
}

// Alarms are the kinds of the errors and warnings, sorted.
func (a *AuditReport) Alarms() (kinds []string) {
	for _, f := range a.Problems {
		if f["severity"] != "info" {
			kinds = append(kinds, f["kind"].(string))
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// Only is the one finding of a kind; nil if there are none or several.
func (a *AuditReport) Only(kind string) AuditFinding {
	found := slices.DeleteFunc(slices.Clone(a.Problems), func(f AuditFinding) bool { return f["kind"] != kind })
	if len(found) != 1 {
		return nil
	}
	return found[0]
}

// Has checks a fact such as "stray-replica broker=3 partition=orders-0", or "alarms a b" for all alarms.
func (a *AuditReport) Has(fact string) bool {
	words := strings.Fields(fact)
	if words[0] == "alarms" {
		return slices.Equal(a.Alarms(), words[1:])
	}
	f := a.Only(words[0])
	return f != nil && !slices.ContainsFunc(words[1:], func(field string) bool {
		name, want, _ := strings.Cut(field, "=")
		return strings.ReplaceAll(fmt.Sprint(f[name]), " ", ",") != want
	})
}

// PassesByItself finds the alarms that ZooKeeper rightly shows for a moment while leaders move.
func PassesByItself(kind string) bool {
	return strings.HasPrefix(kind, "reassignment-") || strings.HasPrefix(kind, "isr-notifications-") || kind == "under-replicated"
}
