package triage

import (
	"regexp"

	"kstate/model/finding"
)

// This file is the part of the problem table that covers log directories. See problemKind for the
// fields and placeholders. The first matching entry wins, so specific entries come before general ones.

// findDiskError is the advice for a message that reports a failed log directory but not its cause. A
// summary shows it only if it has recognized no cause.
const findDiskError = "kstate recognized no I/O error just before this, so search the broker's rolled logs too " +
	"(grep -A1 LogDirFailureChannel server.log*). The first exception shows whether the disk is broken or full, " +
	"or the process hit a limit. The directory stays offline until the broker is restarted"

// checkNamedFile is the advice for an I/O error that the summary quotes, but can't explain further.
const checkNamedFile = "check the file that it names, the volume (df, dmesg) and its mount"

// beforeAnEmptyStart is a warning to append to any advice that could lead to starting a broker
// without its logs.
const beforeAnEmptyStart = "Before starting it without its logs, run kstate audit. Wherever it was the last in-sync replica, it would " +
	"lead with no records"

// diskProblems are the failures of log directories, other than those that resourceProblems explains.
// Kafka: LogManager, LogLoader, LogDirFailureChannel, ReplicaManager.handleLogDirFailure.
var diskProblems = []*problemKind{
	{
		phrases: []string{"Failed to clean up log*NoSuchFileException", "in dir *NoSuchFileException", "in dir *No such file or directory",
			"in log dir *NoSuchFileException", "writing to checkpoint file*No such file or directory"},
		title:    "{broker} missed a file in {dir}",
		cause:    "something else has deleted it, such as a /tmp cleaner or a script, or the volume was unmounted; Kafka then fails the whole directory",
		next:     "mount the volume again, or move the logs out of /tmp and away from such jobs; then start the broker. " + beforeAnEmptyStart,
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedStorage | failedProcess},
	},
	{
		phrases: []string{"Error while reading checkpoint file*Malformed line", "Error while reading checkpoint file*Unrecognized version",
			"Error while reading checkpoint file*entries in checkpoint file"},
		details: regexp.MustCompile(`reading checkpoint file (?P<file>\S+?):? `),
		title:   "{broker} found a damaged checkpoint file",
		cause:   "{file} is incomplete or contains zeros, typically after a power cut; a restart alone won't help",
		next: "run kstate audit to check that other replicas are in sync; then move that file out of the log directory and start the " +
			"broker, which will recreate it",
		severity: finding.SeverityError,
		timing:   timing{recursAtStart: true},
		links:    causalLinks{leadsTo: failedStorage | failedProcess},
	},
	{
		// Before 1.0, the message that halts the broker has the exception.
		phrases: []string{
			"Halting due to unrecoverable I/O error", "Disk error while replicating data",
			"Error writing to highwatermark file", "Error deleting the log for partition",
		},
		title:    "{broker} shut down because of a fatal storage failure",
		cause:    "the exception that Kafka logged",
		next:     checkNamedFile + "; then start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{followsFrom: failedStorage | failedDirectory},
	},
	{
		phrases:  []string{"Shutdown broker because", "Halting broker because dir"},
		title:    "{broker} shut down because of a fatal storage failure",
		cause:    "Kafka exits when all its log directories have failed (or just one, before 1.0 and during a migration)",
		next:     findDiskError,
		severity: finding.SeverityError,
		links:    causalLinks{followsFrom: failedStorage | failedDirectory},
	},
	{
		phrases: []string{
			"Stopping serving replicas in dir", "Stopping serving logs in dir", "Stopping cleaning logs in dir", "Stopped serving replicas in dir",
			"they are in the failed log directory", "offline due to failure on log directory",
			"is already offline due to a previous IO exception", "potentially offline log directories", "Unable to describe replica dirs*is offline",
		},
		title:    "{broker} took {dir} offline",
		cause:    "Kafka fails a log directory on its first I/O error, so the disk is not necessarily broken",
		next:     findDiskError,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedDirectory, followsFrom: failedStorage},
	},
	{
		phrases: []string{
			// Kafka logs these for any subclass of IOException. Kafka: LocalLog.maybeHandleIOException.
			"Error while *in dir *Exception", "Error while *in log dir *Exception",
			"Failed to clean up log*due to IOException",
			"Exception while reading from *in dir *Exception", "Exception while increasing log start offset*Exception",
			"Error while *partition metadata file", "Error while writing meta.properties",

			"KafkaStorageException", "Error while loading log dir",
			"Disk error while", "Error while writing to checkpoint file", "Error while reading checkpoint file", "Error while writing to highwatermark file",
			"Failed to create or validate data directory", "error in one of the threads during logs loading", "Fail to read *under log directory",
			"Failed to truncate ", "Error while processing data for partition", "Error flushing topic", "Error while deleting the clean shutdown file",
			"Failed to read *meta.properties", "Error while reading meta.properties",
		},
		title:    "{broker} could not read or write in {dir}",
		cause:    "the exception that Kafka logged",
		next:     checkNamedFile + "; the directory stays offline until the broker is restarted",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedStorage | failedProcess, followsFrom: failedStorage},
	},
	{
		phrases:  []string{"Found a corrupted index file", "Could not find offset index file", "Error occurred while reading *checkpoint file", "Resetting the recovery checkpoint"},
		title:    "{broker} rebuilt indexes or checkpoints",
		cause:    "they were incomplete, typically after an unclean shutdown; no records are lost, but startup takes longer",
		severity: finding.SeverityInfo,
		course:   transient,
	},
	{
		phrases: []string{"Corruption found in segment", "Found invalid messages in log segment", "Found invalid offset during recovery", "Deleting all segments because"},
		title:   "{broker} cut off the damaged end of {partitions}",
		cause: "the last writes had not reached the disk before a crash, or files were deleted. The broker will fetch them again if " +
			"another replica leads",
		next: "let it finish starting. If this was the only in-sync replica, these records are lost: kstate history partition " +
			"{partition} shows who led",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{check: startedSince},
	},
	{
		phrases:  []string{"Exception while deleting", "Exception in deleting", "Exception in kafka-delete-logs", "Failed to delete stray partition"},
		title:    "{broker} could not delete a log",
		cause:    "the exception that Kafka logged; the files still take up space",
		next:     "check the owner of the directory that it names, and the volume; the broker tries again at its next start",
		quoted:   true,
		severity: finding.SeverityWarning,
		links:    causalLinks{followsFrom: failedStorage},
	},
	{
		phrases: []string{"Found stray partitions", "Loaded stray log", "marked stray and renamed", "marked as stray and renamed"},
		title:   "{broker} had logs that the controller does not assign to it",
		cause:   "they were deleted or moved while it was away, or ZooKeeper has lost their topics",
		next: "check that the broker's zookeeper.connect names the right cluster, and run kstate audit. " +
			"Keep these logs until you know that their topics were deleted or moved; the next start lists those that are left",
		quoted:   true,
		severity: finding.SeverityWarning,
	},
	{
		phrases:  []string{"as uncleanable", "kafka-log-cleaner-thread*Error due to"},
		title:    "{broker} stopped compacting a log",
		cause:    "the exception that Kafka logged; the log will now grow until the disk is full",
		next:     "correct what it names, then " + restartSafely,
		quoted:   true,
		severity: finding.SeverityWarning,
	},
	{
		phrases:  []string{"Error while changing replica dir", "Unable to alter log dirs"},
		title:    "{broker} could not move {partitions} to another log directory",
		cause:    "the exception that Kafka logged; the replica stays where it is",
		next:     "check the target directory, and ask for the move again",
		quoted:   true,
		severity: finding.SeverityWarning,
		end:      endSigns{perPartition: replicaReset},
	},
}
