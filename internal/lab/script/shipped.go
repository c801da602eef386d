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

// Names returns the names of kstate's built-in scenarios, ordered by file name. A file name's
// numeric prefix only sets the order and is not part of the scenario's name.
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

// nameOf returns "balancer" for "shipped/14-balancer.kstate".
func nameOf(file string) string {
	name := strings.TrimSuffix(path.Base(file), Ending)
	if order, rest, ok := strings.Cut(name, "-"); ok && strings.Trim(order, "0123456789") == "" {
		return rest
	}
	return name
}

// Text returns the source of the named built-in scenario and reports whether it exists.
func Text(name string) (string, bool) {
	for _, file := range files() {
		if nameOf(file) == name {
			text, err := shipped.ReadFile(file)
			return string(text), err == nil
		}
	}
	return "", false
}

// Shipped parses and returns the named built-in scenario.
func Shipped(name string) (*Scenario, error) {
	text, ok := Text(name)
	if !ok {
		return nil, fmt.Errorf("there is no scenario %s; kstate lab --list shows them all", name)
	}
	return Parse(name, text)
}
