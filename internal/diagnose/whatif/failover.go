package whatif

import (
	"cmp"
	"errors"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/whatif/world"
	"kstate/model"
)

// Successor carries out steps on a copy, and then lets a new controller take over.
func Successor(f *state.Snapshot, steps []model.Change) (*Copy, error) {
	c, err := NewFailover(f)
	if err != nil {
		return nil, err
	}
	c.present = &present{settings: settingsOf(f), behind: map[model.Replica]bool{}}
	c.world.Respond = world.Obey
	for i := range steps {
		if _, code := c.store.Exists(model.ControllerPath); steps[i].Path == model.ControllerPath && code != model.CodeOK {
			continue // this copy has left it out
		}
		if err := c.do(&steps[i], &After{}); err != nil {
			c.Close()
			return nil, err
		}
	}
	if took, err := c.TakeOver(); err != nil || !took.Starts {
		c.Close()
		return nil, cmp.Or(err, errors.New("no controller starts"))
	}
	return c, c.rest()
}

// Unattended carries out changes of znodes on a copy that has no controller.
func Unattended(f *state.Snapshot, steps []model.Change) (*Copy, error) {
	c, _, err := load(f, true)
	for i := 0; err == nil && i < len(steps); i++ {
		if steps[i].Path == "" {
			return nil, errors.New("nobody would do that")
		}
		err = c.do(&steps[i], &After{})
	}
	return c, err
}
