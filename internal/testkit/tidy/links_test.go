package tidy

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// localLink matches the end of a Markdown link that isn't a URL, such as "](json.md#audit)". Its
	// groups are the file and the anchor, and either may be empty.
	localLink = regexp.MustCompile(`\]\(([^):#]*)(?:#([^)]*))?\)`)

	heading     = regexp.MustCompile(`(?m)^#+ (.+)$`)
	punctuation = regexp.MustCompile(`[^\pL\pN _-]`)
)

// Links from a document to the project's files and headings must work.
func TestLinksInDocuments(t *testing.T) {
	documents := slices.Concat(mustGlob(t, "*.md"), mustGlob(t, "docs/*.md"), mustGlob(t, "docs/dev/*.md"))

	links := 0
	for _, document := range documents {
		for _, match := range localLink.FindAllStringSubmatch(mustReadFile(t, document), -1) {
			checkLink(t, document, match[1], match[2])
			links++
		}
	}
	if links == 0 {
		t.Error("found no links in any document")
	}
}

func checkLink(t *testing.T, document, file, anchor string) {
	t.Helper()
	target := document
	if file != "" {
		target = filepath.Join(filepath.Dir(document), file)
	}

	if _, err := os.Stat(target); err != nil {
		t.Errorf("%s links to %s: %v", document, file, err)
	} else if anchor != "" && !slices.Contains(anchorsIn(mustReadFile(t, target)), anchor) {
		t.Errorf("%s links to %s#%s, but there is no such heading", document, file, anchor)
	}
}

// anchorsIn returns the anchors that Markdown viewers generate for a document's headings.
func anchorsIn(markdown string) []string {
	var anchors []string
	for _, match := range heading.FindAllStringSubmatch(markdown, -1) {
		title := punctuation.ReplaceAllString(strings.ToLower(match[1]), "")
		anchors = append(anchors, strings.ReplaceAll(title, " ", "-"))
	}
	return anchors
}
