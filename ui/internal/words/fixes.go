package words

import (
	"fmt"
	"strings"

	"kstate/model"
)

// FixTitle returns a remedy's description for use as a title. A long, multi-step description is cut
// off after its first step, since the fix dialog lists every step.
func FixTitle(r *model.Remedy) string {
	const long = 120
	if len(r.Do) <= long {
		return r.Do
	}
	rest := r.Do
	for _, step := range r.Order {
		_, after, isNamed := strings.Cut(rest, step.Do) // a step that only prepares another is not
		if !isNamed {
			continue
		}
		rest = after
		if rest != "" && !step.Abandons { // if one remedy begins with that, all do
			return fmt.Sprintf("%s, … (%d steps)", strings.TrimSuffix(r.Do, rest), len(r.Order))
		}
	}
	return r.Do
}

func BeginsByAbandoning(r *model.Remedy) bool {
	return len(r.Order) > 0 && r.Order[0].Abandons
}
