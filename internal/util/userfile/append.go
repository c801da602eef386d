package userfile

import "os"

// A Log is an append-only file of lines that several processes may write to. It is not safe for
// concurrent use by multiple goroutines.
type Log struct {
	file    *os.File
	regular bool
	tail    *os.File // the same file, for reading; nil if that is not possible
	midLine bool     // the last write has succeeded, and has not ended its line
}

// OpenLog opens the file at path for appending, creating it if necessary. Unlike most errors in
// this package, its errors include the path.
func OpenLog(path string) (*Log, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	l := &Log{file: file}
	if info, err := file.Stat(); err == nil && info.Mode().IsRegular() {
		l.regular = true
		l.tail, _ = os.Open(path) // a shared log may be write-only
	}
	return l, nil
}

// Write appends p to the file. If the file ends in a partial line left by a full disk or a killed
// process, Write starts a new line first.
func (l *Log) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	if !l.midLine && l.torn() {
		if _, err := l.file.WriteString("\n"); err != nil {
			return 0, err
		}
	}
	n, err := l.file.Write(p)
	l.midLine = err == nil && p[n-1] != '\n'
	return n, err
}

func (l *Log) torn() bool {
	if l.tail == nil {
		return false
	}
	info, err := l.tail.Stat()
	if err != nil || info.Size() == 0 {
		return false
	}
	var last [1]byte
	_, err = l.tail.ReadAt(last[:], info.Size()-1)
	return err == nil && last[0] != '\n'
}

// Sync flushes the file to disk. It does nothing for a pipe or a device.
func (l *Log) Sync() error {
	if !l.regular {
		return nil
	}
	return l.file.Sync()
}

// Close closes the file.
func (l *Log) Close() error {
	if l.tail != nil {
		l.tail.Close()
	}
	return l.file.Close()
}
