//go:build unix && !linux

package realkafka

import (
	"syscall"
)

// ownGroup puts a process into its own process group, so that it can be signalled
// together with its children. If the test binary is killed, the process continues to run.
func ownGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// newProcessGroup puts a process into its own process group, so that it can be signalled
// together with its children. If the test binary is killed, the process continues to run.
func newProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
