package triage

import "kstate/model/finding"

// This file is the part of the problem table that covers the resources of the broker's process:
// memory, files and disks. See problemKind for the fields and placeholders. The first matching entry
// wins, so specific entries come before general ones.

// restartSafely is the advice to restart a broker, after the check that protects its partitions.
const restartSafely = "restart the broker once kstate check --if-down {id} allows it"

// askMigrateStatus is the advice in a migration to KRaft. A log doesn't show the migration's present phase, on
// which it depends whether a server may be stopped, restarted or formatted.
const askMigrateStatus = "run kstate migrate status, which says what to stop and start, and in which order"

// resourceSymptoms are the failures that the lack of any resource can cause.
const resourceSymptoms = failedStorage | failedReplica | failedProcess

const untilRestart = ". The broker won't use the directory again until it is restarted"

// resourceProblems are errors from the JVM and the operating system. Kafka fails a log directory on
// any IOException, so many of these look like a broken disk when they are not.
var resourceProblems = []*problemKind{
	{
		phrases: []string{"Too many open files"},
		title:   "{broker} ran out of file descriptors",
		cause:   "the process reached its limit of open files (every segment and connection counts); the disk is not at fault",
		next: "raise the limit (ulimit -n, or LimitNOFILE with systemd) to 100000 or more, then start the broker; if it is still " +
			"running, " + restartSafely,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms | failedConnection},
	},
	{
		phrases: []string{"No space left on device", "Disk quota exceeded", "not enough space on the disk"},
		title:   "{broker} ran out of disk space",
		cause:   "the volume is full or has no inodes left (df -h, df -i); the disk is not necessarily broken",
		next: "enlarge the volume or delete files that are not Kafka's, then start the broker; lower the retention of large topics " +
			"afterwards. Do not delete segment files by hand",
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms | fullDisk},
	},
	{
		phrases: []string{"Map failed", "Native memory allocation (mmap) failed"},
		title:   "{broker} ran out of memory maps",
		cause: "each segment needs two maps, and the process reached vm.max_map_count, or the address space of a 32-bit JVM, or the " +
			"machine has no memory left; neither the disk nor the heap is at fault",
		next:     "raise vm.max_map_count with sysctl to well over twice the number of segments, then start the broker",
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms},
	},
	{
		phrases:  []string{"OutOfMemoryError*irect buffer memory"},
		title:    "{broker} ran out of direct memory",
		cause:    "the JVM's buffers for sockets and files reached -XX:MaxDirectMemorySize, which by default is the size of the heap",
		next:     "raise that limit or the heap (KAFKA_HEAP_OPTS), then " + restartSafely,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms | failedConnection},
	},
	{
		phrases:  []string{"OutOfMemoryError*nable to create*native thread"},
		title:    "{broker} could not start a thread",
		cause:    "the process reached its thread limit, or the machine has no memory left",
		next:     "raise the limit (ulimit -u, TasksMax with systemd, or the container's), then " + restartSafely,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms},
	},
	{
		phrases: []string{"OutOfMemoryError"},
		title:   "{broker} ran out of heap",
		cause: "the JVM's heap is too small for its partitions, producers and requests; a client that speaks TLS to a plaintext listener " +
			"can exhaust a small one. Threads may have died as a result",
		next:     "raise -Xmx in KAFKA_HEAP_OPTS, then start the broker; if it is still running, " + restartSafely,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms | failedConnection},
	},
	{
		phrases:  []string{"A fatal error has been detected by the Java Runtime"},
		title:    "the JVM of {broker} crashed",
		cause:    "a fault in the JVM or in native code; SIGBUS may also come from an index that is mapped from a full or failed disk",
		next:     "read the signal and the problematic frame in the JVM's report, an hs_err file; then start the broker",
		quoted:   true,
		severity: finding.SeverityError,
	},
	{
		phrases:  []string{"There is insufficient memory for the Java Runtime"},
		title:    "the JVM of {broker} got no more memory from the machine",
		cause:    "the heap is larger than the free memory of the machine or the container, or the process reached vm.max_map_count",
		next:     "read the JVM's report, an hs_err file; lower -Xmx in KAFKA_HEAP_OPTS or add memory, then start the broker",
		severity: finding.SeverityError,
	},
	{
		phrases:  []string{"Could not create the Java Virtual Machine"},
		title:    "the JVM of {broker} did not start",
		cause:    "it refused an option, perhaps after a Java upgrade; the lines before this one name it",
		next:     "correct KAFKA_OPTS, KAFKA_HEAP_OPTS or KAFKA_JVM_PERFORMANCE_OPTS, and start the broker",
		severity: finding.SeverityError,
	},
	{
		phrases:  []string{"Main process exited, code=killed, status=9", "exited with code 137"},
		title:    "{broker} was killed",
		cause:    "the kernel's out-of-memory killer, a container's memory limit, or the stop timeout expiring",
		next:     "check dmesg and the memory limit and the stop timeout of the service or the container; then start the broker",
		severity: finding.SeverityError,
	},
	{
		phrases:  []string{"Input/output error", "Read-only file system", "Structure needs cleaning", "Stale file handle"},
		title:    "{broker} got an I/O error from the disk of {dir}",
		cause:    "the disk, its file system or its mount has failed",
		next:     "check dmesg and df, and repair or remount the volume; kstate audit shows what depends on it before you replace it" + untilRestart,
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms},
	},
	{
		phrases:  []string{"unsafe memory access"},
		title:    "{broker} could not write to an index that is mapped into memory",
		cause:    "the volume is full, or the disk has failed",
		next:     "check df first, then dmesg; kstate audit shows what depends on the volume before you replace it" + untilRestart,
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms, followsFrom: fullDisk},
	},
	{
		phrases:  []string{"being used by another process", `AccessDeniedException: *:\`, "user-mapped section open"},
		title:    "{broker} could not rename or delete a file that is open",
		cause:    "Windows does not allow that, and Kafka does it whenever it deletes a topic or a segment; the disk is not at fault",
		next:     "start the broker on Linux, in WSL 2 or in a container with its own volume",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms},
	},
	{
		phrases:  []string{"java.nio.file.AccessDeniedException", "AccessDeniedException: /", "(Permission denied)", "IOException: Permission denied", "FileSystemException*Operation not permitted"},
		title:    "{broker} may not use a file or a directory",
		cause:    "it belongs to another user, perhaps after starting as root or with a new volume; the disk is not at fault",
		next:     "make the broker's user the owner of the path (chown -R, or fsGroup in Kubernetes), then start the broker",
		quoted:   true,
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: resourceSymptoms},
	},
}
