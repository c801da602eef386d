package ui

import (
	"fmt"
	"strings"
)

// Names that kstate itself no longer uses. They stay because programs were written against them: see
// docs/compatibility.md.

// KeysMarkdown returns the dashboard's key reference in Markdown, as published in docs/keys.md.
//
// Deprecated: Read that file.
func KeysMarkdown() string {
	var b strings.Builder
	b.WriteString("# Keys\n\n" +
		"Generated from the source by `go test ./ui -run TestKeysDocument -update`.\n" +
		"If a key is unavailable, kstate explains why when you press it.\n")
	group := ""
	put := func(k *binding) {
		if k.group != group {
			group = k.group
			fmt.Fprintf(&b, "\n## %s\n\n| Key | Name | Does |\n|---|---|---|\n", group)
		}
		keys := make([]string, len(k.Keys()))
		for j, name := range k.Keys() {
			keys[j] = "`" + shownKey(name) + "`"
		}
		fmt.Fprintf(&b, "| %s | %s | %s |\n", strings.Join(keys, " "), k.Help().Desc, k.does)
	}
	d := newDashboard(nil, nil, nil)
	for i := range d.commonKeys {
		put(&d.commonKeys[i])
	}
	for _, t := range d.pages() {
		own := t.view.keys()
		for j := range own {
			own[j].group = "Only in " + t.name
			put(&own[j])
		}
	}
	return b.String()
}
