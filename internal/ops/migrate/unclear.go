package migrate

import (
	"fmt"
	"slices"
	"strings"

	"kstate/model"
)

// read finds out who has /controller, and what /migration says. It returns when a KRaft controller
// took over or, before that, when /migration was written last, in ms since 1970.
func (j *judge) read() (began int64) {
	if z, ok := j.Cluster.Znode(model.ControllerPath); !ok {
		j.byOther = true
	} else if reg, err := model.DecodeControllerRegistration(z.Path, z.Data); j.known(&z, err) {
		if j.byOther = !reg.IsKRaft(); !j.byOther {
			j.owner, j.byKRaft, j.st.byKRaft, began = reg, true, true, z.Stat.Mtime
		}
	}
	if z, ok := j.Cluster.Znode(model.MigrationPath); !ok && j.byKRaft {
		j.unclear = true
		j.notKnown("whether there is a controller: /controller belongs to KRaft controller %d, but /migration is gone. If no KRaft controller is running, run kstate migrate back", j.owner.Broker)
	} else if ok {
		m, err := model.DecodeMigration(z.Path, z.Data)
		if j.known(&z, err) {
			j.written = &m
		}
		if !j.byKRaft {
			began = z.Stat.Mtime
		}
	}
	for _, t := range j.Cluster.ZnodeErrors() {
		if t.Refused && strings.HasPrefix(t.Path, model.TopicsPath+"/") {
			j.hidden = t.Path
			j.notKnown("the controller epochs of all partitions: permission denied on %s", t.Path)
			break
		}
	}
	return began
}

func (j *judge) notKnown(format string, args ...any) {
	j.st.NotKnown = append(j.st.NotKnown, fmt.Sprintf(format, args...))
}

// known notes if a znode could not be read or decoded.
func (j *judge) known(z *model.Znode, err error) bool {
	switch {
	case z.Err != "":
		j.hidden = z.Path
		j.notKnown("what is in %s: permission denied", z.Path)
	case err != nil:
		j.notKnown("what %s means: %s", z.Path, seen(err))
	default:
		return true
	}
	j.unclear = true
	return false
}

// unclearPhases are those that fit what little is known.
func (j *judge) unclearPhases() []Phase {
	_, there := j.Cluster.Znode(model.MigrationPath)
	fit := []Phase{RolledBack, Waiting, Copying, WritingBack, DualWrite, Finalized}
	switch {
	case !there && !j.byKRaft:
		fit = []Phase{NotBegun, RolledBack}
	case !there:
		fit = []Phase{RolledBack, DualWrite, Finalized}
	case j.byKRaft:
		fit = fit[2:]
	case j.byOther:
		fit = fit[:2]
	}
	if q := j.Quorum; q != nil && q.Answers {
		likely := slices.DeleteFunc(slices.Clone(fit), func(p Phase) bool { return q.Ready == (p == Finalized) || p == RolledBack })
		if len(likely) > 0 {
			return likely
		}
	}
	return fit
}
