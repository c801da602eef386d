//go:build unix && !linux

package realkafka

import "syscall"

// newProcessGroup puts a process into its own process group, so that it can be signalled
// together with its children. If the test binary is killed, the process continues to run.
func newProcessGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
