// Package log is a member's write-ahead log: a segmented, append-only log that serves both as raft's storage and as the spool for
// documents. It stores raft's records, and knows nothing about jobs.
//
// Entries are appended to the last segment file, the active segment. A full segment is sealed: an index and a footer are added to it.
// The base is the last entry that has been compacted. A carry is a file into which compaction copies the entries of old segments that
// are still needed.
//
// # Who may call
//
// One goroutine, the node's loop, calls the methods that write: Save, Sync, Mark, Seal, SetBase and Close. The same goroutine calls
// the methods that raft uses: InitialState, Entries, Term, FirstIndex and LastIndex. The methods that read, retain and release, and
// Stats, may be called from any goroutine at any time. One background goroutine may call Reclaim and Erase concurrently with all of
// these; they copy and delete without blocking Save.
//
// # What a caller can rely on
//
// After Sync has returned nil, everything saved so far survives a loss of power. Each call of Save writes one batch. A batch that has
// not been synced survives the end of the process. After a loss of power, such a batch is either complete or missing, and if it is
// present, so are all earlier batches.
//
// After a write or a sync has failed, the log has failed permanently: every later Save and Sync returns that error. A failed sync is
// never retried, because the kernel may have dropped the pages and would then report success.
//
// Running out of file descriptors does not fail the log. The last segment then grows beyond its size limit until a new segment can be
// created, and Overfull reports true. Reclaim fails, and can be called again.
//
// Entries are shared, not copied. The caller of Save must not change an entry or its
// Data afterwards, nor reuse the buffer that Data lies in; the same holds for the
// entries that Entries and ReadEntry return.
//
// # Compaction and retention
//
// What raft can read and what stays on disk are independent. SetBase raises the first index that raft may ask for, and touches no
// file. Retain keeps one entry readable for as long as it is needed, even below the first index. RetainPart does the same for a range
// of an entry's bytes. Reclaim frees the entries that are below the first index and not retained.
//
// The log does not store the base; the caller does. The caller must follow these rules:
//
//  1. Make a base durable before calling SetBase. The base given to Open must not be lower than any base given to SetBase before,
//     because Reclaim may have deleted the entries below that base.
//  2. After Open, Retain everything that is still needed before the first Reclaim or Erase.
//  3. Retain an entry before SetBase passes it. Release it only when the durable state no longer needs it. Below the base, retain only
//     bytes that are retained already.
//  4. Retain committed entries only. If raft overwrites an entry, the entry's references are lost with it.
//  5. Install a snapshot into an empty directory: open it with the snapshot's base, and add the entries that are still needed with
//     NewCarry. SetBase refuses a base that is not in the log.
//
// # Erasing
//
// Reclaim compacts a file only if that frees much space, so released bytes may stay on disk forever. To remove them:
//
//  1. Call Seal.
//  2. Move the base to the index that was the last at the time of Seal.
//  3. Call Erase.
//  4. Call Seal again before the next Reclaim.
//
// Afterwards, no file holds data that was saved before the first Seal, except for data that was retained when Erase began, and the
// heads of those entries (see [Log.Erase]). The log cannot control what the file system and the disk keep of deleted and overwritten
// files.
//
// # What is assumed of the disk
//
// A sector of 512 bytes is written completely or not at all, and writing it does not harm other sectors. Between two syncs, sectors
// reach the disk in any order. After a sync has returned nil, they are on the disk. A rename is atomic. Creations, renames and
// removals are durable once the directory is synced; until then, a crash may undo any of them. Bits may rot. Every byte is covered by
// a CRC-32C, which detects accidental corruption but not deliberate tampering.
//
// # Torn or damaged
//
// Open reads the whole last segment. If a batch fails its checksum, Open must decide whether that batch had ever been synced. Every
// batch records the offset up to which the segment was known to be synced when the batch was written. So:
//
//   - If a later batch of this segment shows that the bad batch had been synced, the file is damaged. Open returns a *DamageError and
//     changes nothing.
//   - Otherwise the bad batch is among the last batches, which were written but never known to be synced. That is a torn tail. Open
//     cuts it off and erases what follows it, so that old bytes cannot become valid again.
//
// One case is ambiguous: if the very last batch was synced and then rotted, Open mistakes it for a torn tail. The risk lasts until the
// next batch records that the sync has happened. Mark and Close write an empty batch for this purpose.
//
// Sealed segments and carry segments were synced before anything relied on them. Open
// checks their header, index and footer; any mismatch is damage. Their payloads are
// checked when they are read.
//
// # Crashes
//
// Each step below is durable before the next step begins. The text after an arrow describes the state that a crash after that step
// leaves, and how the log recovers from it.
//
// Starting a new segment:
//
//  1. Create the file, or rename a free file, and sync the directory → the new segment has no header and the previous segment has no
//     seal. Open removes the new segment and continues with the previous segment.
//  2. Seal the previous segment (index, footer, length) and sync it → the new segment has no header. Open removes it and starts
//     another.
//  3. Write the header and the hard state, and sync → done.
//
// Writing a carry:
//
//  1. Write the live records, an index and a footer to a .tmp file, and sync it → Open removes the .tmp file.
//  2. Rename the file to .carry and sync the directory → the carry and the old segment hold the same records. Reads use the carry, and
//     Reclaim finds that the old segment is unused.
//  3. Remove the old segment, or rename it to .free → if the crash undoes this, the state is the same as after step 2.
//
// Erasing in place, in a sealed file below the base:
//
//  1. Copy the records that are partly retained into a carry, as above → reads use the carry.
//  2. Write zeros over what is not retained, and sync → only some sectors may have the zeros, and the first Erase after Open writes
//     the rest. Nothing reads those bytes, and neither the retained records nor the index change.
//
// To recycle a file, the log renames it to .free, and later to its new name. The log syncs the directory before it overwrites any byte
// of the file, so an old name never shows new contents. Checksums depend on the file's generation, which is never reused, so records
// from an earlier use of the file are never mistaken for new records.
//
// Package logtest, below this one, has a simulated disk.
package log
