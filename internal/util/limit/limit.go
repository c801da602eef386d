package limit

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// A Limit is an upper bound on one kind of input.
type Limit struct {
	Of   string // the kind of input, as it is named in the error message
	Max  int64
	Unit string // what Max counts, in the plural
}

const (
	kB = 1 << 10
	mB = 1 << 20
	gB = 1 << 30

	bytes = "bytes"
)

// Limits on files and archives.
var (
	SmallFile  = Limit{"a file of settings, rules or keys", 16 * mB, bytes}
	Scenario   = Limit{"a scenario", 1 * mB, bytes}
	Plan       = Limit{"a plan or a list of steps", 128 * mB, bytes}
	Tree       = Limit{"a tree file or pasted output", 1 * gB, bytes}
	Line       = Limit{"a line, a JSON value or a block of a journal", 256 * mB, bytes}
	PastedLine = Limit{"a line of pasted output, unless it is JSON", 4 * mB, bytes}
	Nesting    = Limit{"nested archives", 8, "levels"}
	Files      = Limit{"a directory or an archive", 100_000, "files"}

	// JSONDepth is the limit that encoding/json enforces by itself.
	JSONDepth = Limit{"nested JSON", 10_000, "levels"}

	// Unpacked applies only to data that expands by more than maxExpansion, so real logs may have any size.
	Unpacked = Limit{"what unpacks to over 500 times its size", 2 * gB, bytes}
)

// Limits on the contents of files and on typed input.
var (
	Znodes    = Limit{"a tree", 5_000_000, "znodes"}
	PathDepth = Limit{"the path of a znode", 1000, "names"}
	Replicas  = Limit{"a partition", 1000, "replicas"}
	Filter    = Limit{"a filter", 4 * kB, bytes}

	// NameRules is small because a compiled pattern can be 10,000 times the size of its text.
	NameRules = Limit{"the rules that map principals to user names", 64 * kB, bytes}
)

// All lists the limits in the order in which the manual documents them.
var All = []Limit{
	SmallFile, Scenario, Plan, Tree, Line, PastedLine, JSONDepth, Nesting, Files, Unpacked,
	Znodes, PathDepth, Replicas, Filter, NameRules,
}

// maxExpansion is a compression ratio far above that of real logs, and half of what gzip achieves
// on zeros.
const maxExpansion = 500

// CheckUnpacked guards against decompression bombs. It returns an *Error if the unpacked size
// exceeds both the [Unpacked] limit and 500 times the packed size.
func CheckUnpacked(packed, unpacked int64) error {
	if unpacked/maxExpansion <= packed {
		return nil
	}
	return Unpacked.Check(unpacked)
}

// String returns the limit with its unit, such as "16 MB" or "100,000 files".
func (l Limit) String() string {
	switch {
	case l.Unit != bytes:
		return groupDigits(l.Max) + " " + l.Unit
	case l.Max >= gB:
		return fmt.Sprintf("%d GB", l.Max/gB)
	case l.Max >= mB:
		return fmt.Sprintf("%d MB", l.Max/mB)
	}
	return fmt.Sprintf("%d kB", l.Max/kB)
}

// groupDigits formats n with commas, as in "100,000".
func groupDigits(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", groupDigits(n/1000), n%1000)
}

// Check returns an *Error if n exceeds the limit.
func (l Limit) Check(n int64) error {
	if n > l.Max {
		return &Error{l}
	}
	return nil
}

// An Error reports that an input exceeds a limit.
type Error struct{ Limit Limit }

func (e *Error) Error() string {
	return fmt.Sprintf("too large: kstate's limit for %s is %s", e.Limit.Of, e.Limit)
}

// Exceeded reports whether err is or wraps an *Error, or encoding/json's error for JSONDepth. Readers
// may skip corrupt data but should stop at such an error.
func Exceeded(err error) bool {
	if _, ok := errors.AsType[*Error](err); ok {
		return true
	}
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	return ok && strings.HasSuffix(syntax.Error(), "exceeded max depth")
}
