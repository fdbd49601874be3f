#!/bin/bash
# Checks `quota` and `freeze` on a real cgroup v2 kernel, in an emulated machine without network or disk.
# Usage, after a build: test/lab/contention/vm/run.sh VMLINUZ [DIST]
# Needs x86-64 Linux and the Debian packages qemu-system-x86, busybox-static and cpio. It does not need root.
# `apt-get download` and `dpkg-deb -x` get a kernel without installing it; the checks pass on Debian 12's Linux 6.1.
# They take about two minutes, and are in no test suite.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
kernel=${1:?Expected the path of a kernel image, such as /boot/vmlinuz-VERSION}
dist=${2:-$here/../../../../dist}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root

mkdir -p "$root"/{bin,usr/bin,etc,proc,sys,dev,tmp,app/test/lab/contention}
cp "$(command -v busybox)" "$root/bin/"
for name in node unshare; do
  program=$(command -v $name)
  cp "$program" "$root/usr/bin/"
  ldd "$program" | grep -o '/[^ ]*' | xargs cp --parents -L -t "$root"
done
cp -r "$dist/src" "$dist/workers" "$root/app/"
cp -r "$here/../../../../dist/test/lab/contention/vm" "$root/app/test/lab/contention/"
echo '{ "type": "module" }' > "$root/app/package.json"
install -m 755 "$here/init.sh" "$root/init"
chmod -R a+rX "$root"
(cd "$root" && find . | cpio --quiet -o -H newc -R 0:0) > "$work/initramfs"

timeout --foreground 1200 qemu-system-x86_64 -accel tcg -smp 1 -m 1024 -nic none -display none -monitor none \
  -serial stdio -no-reboot -kernel "$kernel" -initrd "$work/initramfs" \
  -append 'console=ttyS0 quiet panic=-1 mitigations=off' < /dev/null | tee "$work/log"
grep -q '^finished' "$work/log" && ! grep -q '^not ok' "$work/log"
