package lazy

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// Regexp is regexp.MustCompile at the first call of its result. In a test it compiles at once, so
// that a wrong expression fails there, and not for a user.
func Regexp(expression string) func() *regexp.Regexp {
	compiled := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
	if len(os.Args) > 0 && strings.HasSuffix(os.Args[0], ".test") {
		compiled()
	}
	return compiled
}
