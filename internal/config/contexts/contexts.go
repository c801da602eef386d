package contexts

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Context is a cluster that the operator has saved.
type Context struct {
	ClusterID string            `json:"cluster_id,omitempty"` // empty until kstate has seen it
	ReadOnly  bool              `json:"read_only"`
	Flags     map[string]Values `json:"flags"` // by name, without dashes
	// Connect is zookeeper.connect as the context's properties had it when it was saved, so that a change shows.
	Connect string `json:"zookeeper_connect,omitempty"`
}

// Values are those of one flag, as on a command line. A switch has "true" or "false".
type Values []string

// Set is all contexts, by name.
type Set map[string]Context

// None is the name that stands for no context.
const None = "none"

// Names go into suggested commands as they are, so they must need no quotes.
var validName = regexp.MustCompile(`^[\pL\pN][\pL\pN._-]*$`)

// longestName is not part of the expression, which would then take milliseconds to compile.
const longestName = 40

// CheckName returns why a context can't have this name, or nil.
func CheckName(name string) error {
	switch {
	case name == None:
		return fmt.Errorf("a context cannot be called %s: --context %[1]s means no context", None)
	case !validName.MatchString(name) || utf8.RuneCountInString(name) > longestName:
		return fmt.Errorf("%q is not a name for a context: use up to %d letters, digits, dots, dashes and underscores, and begin with a letter or digit", name, longestName)
	}
	return nil
}

// Names are sorted.
func (s Set) Names() []string { return slices.Sorted(maps.Keys(s)) }

// Get returns a context, or an error that names those that there are.
func (s Set) Get(name string) (Context, error) {
	c, ok := s[name]
	switch {
	case ok:
		return c, nil
	case len(s) == 0:
		return c, fmt.Errorf("there is no context %q, and no other: kstate context save makes one", name)
	}
	return c, fmt.Errorf("there is no context %q; choose one of %s", name, strings.Join(s.Names(), ", "))
}
