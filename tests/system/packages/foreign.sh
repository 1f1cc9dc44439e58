# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0
#
# Static programs for another processor, with the libraries of hb-witness. To source in the top
# folder of the project.

# foreign_libraries ARCH: print a folder with them. They are only unpacked.
foreign_libraries() (
	. tests/guest/cache.sh
	HB_CACHE=$HB_CACHE/$1
	. tests/guest/apt.sh
	apt_options+=(-o "APT::Architecture=$1" -o "APT::Architectures=$1")
	packages=("libb2-dev=$(apt_version libb2-dev)" "libsodium-dev=$(apt_version libsodium-dev)")
	# shellcheck disable=SC2317 # cached calls it
	unpack() { apt_unpack "$1" "${packages[@]}"; }
	cached "witness-$(key_of - <<< "${packages[*]}")" unpack
)

# foreign arm64|armhf|s390x: set $triplet and $emulator, and lead pkg-config to the libraries
# shellcheck disable=SC2034 # for those who source this
foreign()
{
	case $1 in
	arm64) triplet=aarch64-linux-gnu emulator=(qemu-aarch64) ;;
	armhf) triplet=arm-linux-gnueabihf emulator=(qemu-arm) ;;
	s390x) triplet=s390x-linux-gnu emulator=(qemu-s390x) ;;
	*) echo "there is no processor $1" >&2 && exit 2 ;;
	esac
	tests/guest/deps.sh "$1-user"
	PKG_CONFIG_SYSROOT_DIR=$(foreign_libraries "$1")
	export PKG_CONFIG_SYSROOT_DIR
	export PKG_CONFIG_LIBDIR=$PKG_CONFIG_SYSROOT_DIR/usr/lib/$triplet/pkgconfig
}
