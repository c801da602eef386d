package script

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Ending is the extension of a scenario's file.
const Ending = ".kstate"

//go:embed shipped/*.kstate
var shipped embed.FS

// Names lists the scenarios that come with kstate, in the order of their files. The
// digits at the start of a file name only determine the order and are not part of the
// name.
func Names() []string {
	var names []string
	for _, file := range files() {
		names = append(names, nameOf(file))
	}
	return names
}

func files() []string {
	list, err := fs.Glob(shipped, "shipped/*"+Ending)
	if err != nil {
		return nil // can't happen: the pattern is valid
	}
	slices.Sort(list)
	return list
}

func nameOf(file string) string {
	name := strings.TrimSuffix(path.Base(file), Ending)
	if order, rest, ok := strings.Cut(name, "-"); ok && strings.Trim(order, "0123456789") == "" {
		return rest
	}
	return name
}

// Text returns the text of a shipped scenario, and false if there is none with this name.
func Text(name string) (string, bool) {
	for _, file := range files() {
		if nameOf(file) == name {
			text, err := shipped.ReadFile(file)
			return string(text), err == nil
		}
	}
	return "", false
}

// Shipped returns a shipped scenario, already parsed.
func Shipped(name string) (*Scenario, error) {
	text, ok := Text(name)
	if !ok {
		return nil, fmt.Errorf("there is no scenario %s; kstate lab --list shows them all", name)
	}
	return Parse(name, text)
}
