package realkafka

import "syscall"

// newProcessGroup puts a process into its own process group, so that it can be signalled
// together with its children. The kernel kills it when the thread that has started it
// ends, and so at the latest when the test binary dies.
func newProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
