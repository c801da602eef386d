package zkwatch

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// A server that invents znodes must not keep kstate reading until its memory is full.
func TestATreeWithoutEnd(t *testing.T) {
	for name, x := range map[string]struct {
		opt  Options
		make func(l *lab)
		want string
	}{
		"deep": {want: "more than 64 names in one path, at \"/admin/more/more", make: func(l *lab) { l.seed("/admin" + strings.Repeat("/more", 100)) }},
		"wide": {opt: Options{znodeLimit: 100}, want: "more than 100 znodes, at \"/admin/", make: func(l *lab) {
			for i := range 200 {
				l.seed(fmt.Sprintf("/admin/%d", i))
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t)
			l.seed("/admin")
			x.make(l)
			c := l.connect(x.opt)
			within(t, "an end of the reading", func() {
				if _, err := c.ReadTree(context.Background(), []string{"/admin"}, nil); !errors.Is(err, ErrEndless) || !strings.Contains(err.Error(), x.want) {
					t.Errorf("%v", err)
				}
			})
			m, err := c.Mirror(MirrorOptions{Paths: []string{"/admin"}})
			if err != nil {
				t.Fatal(err)
			}
			defer m.Close()
			within(t, "an end of the mirror", func() {
				for changes := range m.Changes() {
					for _, change := range changes {
						if change.Mark == Lost && errors.Is(change.Err, ErrEndless) {
							return
						}
					}
				}
			})
		})
	}
}
