package journal

import (
	"errors"
	"os"
	"slices"

	"kstate/model"
	"kstate/model/frame"
)

// This file chooses the older file that a rotation deletes. Normally that is FILE.3. But a recording
// in which kstate was a cluster's controller may be the only evidence of what it did, so a run that
// has not been the controller never deletes one. It deletes the oldest of the other files instead. If
// there is none, the files move up to FILE.4 and beyond, and stay until a run becomes the controller.

// controllerSteps are the names of steps that only an active controller takes. Every takeover has one.
var controllerSteps = []string{"Link", "OpenBatch", "Send"}

// detectTakeover sets w.wasController if s shows that kstate is the controller of a real cluster.
func (w *Writer) detectTakeover(s model.Step) {
	onStandby := w.opt.Header.Mode == frame.ControlMode && !w.wasController.Load()
	if onStandby && slices.Contains(controllerSteps, TypeName(s)) {
		w.wasController.Store(true)
	}
}

// numberToFree returns the number of the older file that the next rotation overwrites. That file may
// not exist.
func (s *fileSink) numberToFree() int {
	unused := s.firstUnusedNumber()
	if unused < keptFiles {
		return unused
	}
	if s.wasController.Load() {
		return keptFiles - 1
	}

	protected := s.controllerFiles(unused)
	for number := keptFiles - 1; number >= 1; number-- {
		if !protected[number] {
			return number
		}
	}
	return unused
}

// deleteSurplus deletes the controllers' files that earlier runs have kept beyond FILE.3. A file that
// can't be deleted only takes up space, so errors are ignored.
func (s *fileSink) deleteSurplus() {
	unused := s.firstUnusedNumber()
	if unused <= keptFiles {
		return
	}

	protected := s.controllerFiles(unused)
	for number := unused - 1; number >= keptFiles; number-- {
		if protected[number] {
			os.Remove(s.olderPath(number))
		}
	}
}

func (s *fileSink) firstUnusedNumber() int {
	for number := 1; ; number++ {
		if _, err := os.Lstat(s.olderPath(number)); err != nil {
			return number
		}
	}
}

// controllerFiles reports, for each older file with a number below end, whether it belongs to a
// recording in which kstate was the controller.
func (s *fileSink) controllerFiles(end int) map[int]bool {
	recordings := map[int]string{}
	wasController := map[string]bool{}
	for number := 1; number < end; number++ {
		recording, showsController := inspect(s.olderPath(number))
		recordings[number] = recording
		if showsController {
			wasController[recording] = true
		}
	}

	protected := map[int]bool{}
	for number, recording := range recordings {
		protected[number] = wasController[recording]
	}
	return protected
}

// inspect returns the ID of a file's recording, and whether the file may show kstate as the controller
// of a real cluster. A file that can't be opened, such as one in a newer format, may do so.
func inspect(path string) (recording string, showsController bool) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return path, false
	}

	const onlyThisFile = true
	r, err := Open(path, onlyThisFile)
	if err != nil {
		return path, !errors.Is(err, errNotJournal)
	}
	defer r.Close()

	if r.Header.Mode != frame.ControlMode {
		return r.Header.Recording, false
	}
	for {
		record, err := r.Read()
		if err != nil { // the end, which a crash may have cut off
			return r.Header.Recording, false
		}
		if slices.Contains(controllerSteps, record.Step) {
			return r.Header.Recording, true
		}
	}
}
