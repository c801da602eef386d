package zkwatch

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// A server that invents znodes must not keep kstate reading until its memory is full.
func TestEndlessTreeIsAnError(t *testing.T) {
	var manyChildren []string
	for i := range 200 {
		manyChildren = append(manyChildren, fmt.Sprintf("/admin/%d", i))
	}
	tests := []struct {
		name    string
		znodes  []string
		opt     Options
		wantErr string
	}{
		{
			name:    "deep",
			znodes:  []string{"/admin" + strings.Repeat("/more", 100)},
			wantErr: `more than 64 names in one path, at "/admin/more/more`,
		},
		{
			name:    "wide",
			znodes:  manyChildren,
			opt:     Options{znodeLimit: 100},
			wantErr: `more than 100 znodes, at "/admin/`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.seed(tt.znodes...)
			conn := srv.connect(tt.opt)
			roots := []string{"/admin"}

			// ReadTree returns the error.
			var err error
			mustFinish(t, "ReadTree", func() { _, err = conn.ReadTree(t.Context(), roots, nil) })
			if !errors.Is(err, ErrEndless) {
				t.Errorf("ReadTree: got error %v, want ErrEndless", err)
			}
			wantError(t, "ReadTree", err, tt.wantErr)

			// A Mirror delivers it with a Lost status.
			mirror, err := conn.Mirror(MirrorOptions{Paths: roots})
			must(t, err)
			defer mirror.Close()
			mustFinish(t, "the wait for ErrEndless", func() {
				if !reportsEndless(mirror) {
					t.Errorf("the mirror ended with %v, want a Lost status with ErrEndless", mirror.Err())
				}
			})
		})
	}
}

// reportsEndless reports whether the mirror delivers a Lost status with ErrEndless before it ends.
func reportsEndless(mirror *Mirror) bool {
	for changes := range mirror.Changes() {
		for _, change := range changes {
			if change.SyncStatus == Lost && errors.Is(change.Err, ErrEndless) {
				return true
			}
		}
	}
	return false
}
