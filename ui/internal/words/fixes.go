package words

import (
	"fmt"
	"strings"

	"kstate/model"
)

// FixTitle cuts a long remedy after its first step. The dialog has them all.
func FixTitle(r *model.Remedy) string {
	const long = 120
	const then = ", then "
	steps, shown := strings.Split(r.Do, then), 1
	if BeginsByAbandoning(r) { // all remedies begin with that
		shown++
	}
	if len(steps) > shown && len(r.Do) > long {
		return fmt.Sprintf("%s, … (%d steps)", strings.Join(steps[:shown], then), len(r.Order))
	}
	return r.Do
}

func BeginsByAbandoning(r *model.Remedy) bool {
	return len(r.Order) > 0 && r.Order[0].Abandons
}
