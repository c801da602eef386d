package userfile

import "os"

// A Log is an append-only file of lines that several processes may write to. It is not safe for
// concurrent use by multiple goroutines.
type Log struct {
	file      *os.File
	isRegular bool     // file is not a pipe or a device
	reader    *os.File // the same file, opened for reading; nil if that isn't possible
	midLine   bool     // the last write succeeded and left its line for the next write to continue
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
		l.isRegular = true
		l.reader, _ = os.Open(path) // a shared log may be write-only
	}
	return l, nil
}

// Write appends p to the file. If the file ends in a partial line left by a full disk or a killed
// process, Write starts a new line first.
func (l *Log) Write(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}

	if !l.midLine && l.endsInPartialLine() {
		if _, err := l.file.WriteString("\n"); err != nil {
			return 0, err
		}
	}
	n, err := l.file.Write(p)
	l.midLine = err == nil && p[n-1] != '\n'
	return n, err
}

// endsInPartialLine reports whether the file is known to end with something other than a newline.
func (l *Log) endsInPartialLine() bool {
	if l.reader == nil {
		return false
	}
	info, err := l.reader.Stat()
	if err != nil || info.Size() == 0 {
		return false
	}

	var last [1]byte
	_, err = l.reader.ReadAt(last[:], info.Size()-1)
	return err == nil && last[0] != '\n'
}

// Sync flushes the file to disk. It does nothing for a pipe or a device.
func (l *Log) Sync() error {
	if !l.isRegular {
		return nil
	}
	return l.file.Sync()
}

// Close closes the file.
func (l *Log) Close() error {
	if l.reader != nil {
		l.reader.Close()
	}
	return l.file.Close()
}
