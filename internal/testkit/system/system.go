package system

import (
	"io/fs"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
)

// IsWindows is true on Windows.
const IsWindows = runtime.GOOS == "windows"

// NoSuchFile is the system's message for a missing file, in the user's language.
var NoSuchFile = syscall.ENOENT.Error()

// IsPrivate reports whether a file mode denies access to other users. On Windows, which has no such
// modes, it returns true.
func IsPrivate(mode fs.FileMode) bool { return IsWindows || mode.Perm()&0o077 == 0 }

// NeedUnix skips the test on Windows. what names the feature that Windows lacks.
func NeedUnix(t testing.TB, what string) {
	t.Helper()
	if IsWindows {
		t.Skip("Windows has no " + what)
	}
}

// NeedBash skips the test if there is no bash. It always skips on Windows, whose bash.exe starts a Linux
// subsystem with different paths.
func NeedBash(t testing.TB) {
	t.Helper()
	NeedUnix(t, "POSIX shell")
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("there is no bash")
	}
}

// Symlink creates a link, or skips the test if Windows does not let this user do so.
func Symlink(t testing.TB, target, link string) {
	t.Helper()
	err := os.Symlink(target, link)
	if err == nil {
		_, err = os.Readlink(link)
	}
	if err != nil {
		NeedUnix(t, "symbolic links for this user: "+err.Error())
		t.Fatal(err)
	}
}
