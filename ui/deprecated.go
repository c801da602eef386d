package ui

import (
	"fmt"
	"slices"
	"strings"
)

// This file has exported names that kstate itself no longer uses. They stay because programs were
// written against them: see docs/compatibility.md.

// KeysMarkdown returns the dashboard's key reference in Markdown, as published in docs/keys.md.
//
// Deprecated: Read that file.
func KeysMarkdown() string {
	var out strings.Builder
	out.WriteString("# Keys\n\n" +
		"Generated from the source by `go test ./ui -run TestKeysDocument -update`.\n" +
		"If a key is unavailable, kstate explains why when you press it.\n")

	// List the keys that work everywhere, and then each view's own keys.
	d := newDashboard(nil, nil, nil)
	bindings := slices.Clone(d.commonKeys)
	for _, page := range d.allPages() {
		for _, b := range page.view.keys() {
			b.group = "Only in " + page.name
			bindings = append(bindings, b)
		}
	}

	// Write one table for each group.
	group := ""
	for _, b := range bindings {
		if b.group != group {
			group = b.group
			fmt.Fprintf(&out, "\n## %s\n\n| Key | Name | Does |\n|---|---|---|\n", group)
		}

		var keys []string
		for _, name := range b.Keys() {
			keys = append(keys, "`"+keyDisplayName(name)+"`")
		}
		fmt.Fprintf(&out, "| %s | %s | %s |\n", strings.Join(keys, " "), b.Help().Desc, b.description)
	}
	return out.String()
}
