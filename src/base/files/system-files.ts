/**
 * Recognizes the files that operating systems, file servers and tools leave in a folder on their own. Such a
 * file does not make a folder foreign, and electorate neither opens nor deletes it. No name here is a valid
 * node id or a file of a store.
 */

/** In lower case, because Windows and macOS vary the case. */
const names: ReadonlySet<string> = new Set([
  // Linux file systems and desktops
  'lost+found',
  '.directory',
  '.hidden',
  'aquota.user',
  'aquota.group',
  // macOS
  '.ds_store',
  '.apdisk',
  '.appledb',
  '.appledesktop',
  '.appledouble',
  '.fseventsd',
  '.localized',
  '.lsoverride',
  '.temporaryitems',
  '.volumeicon.icns',
  'icon\r',
  'network trash folder',
  'temporary items',
  // Windows
  '$recycle.bin',
  'desktop.ini',
  'ehthumbs.db',
  'ehthumbs_vista.db',
  'system volume information',
  'thumbs.db',
  // Snapshots and indexes of file systems and file servers
  '#recycle',
  '#snapshot',
  '.ckpt',
  '.glusterfs',
  '.snap',
  '.snapshot',
  '.snapshots',
  '.zfs',
  '@eadir',
  '@recycle',
  '~snapshot',
  // Placeholders that keep an empty folder in version control, and markers for backup tools
  '.gitignore',
  '.gitkeep',
  '.keep',
  '.keepme',
  '.nobackup',
  '.placeholder',
  '.stfolder',
  'cachedir.tag',
]);

const prefixes: readonly string[] = [
  // macOS keeps the attributes of a file in `._<name>` on volumes that cannot store them.
  '._',
  '.com.apple.',
  '.documentrevisions-',
  '.metadata_never_index',
  '.spotlight-',
  '.trash',
  // Network and FUSE file systems rename a file that is deleted while it is open.
  '.__afs',
  '.fuse_hidden',
  '.nfs',
  '.smbdelete',
  // The `lost+found` of Windows is `found.000`.
  'found.0',
];

/** Whether the name, without its folder, is that of such a file or folder. */
export function isSystemFile(name: string): boolean {
  const lower = name.toLowerCase();
  return names.has(lower) || prefixes.some((prefix) => lower.startsWith(prefix));
}
