// SPDX-License-Identifier: GPL-2.0
/* /dev/hb/service: processes report for services. The first write names the
 * service, and each further one says that the process works. The word "stop"
 * ends the service on purpose. A read gives the incarnation of the process.
 *
 * An open descriptor keeps the module. So the kernel refuses to unload the
 * module before hb has done anything, and peers notice nothing.
 */
#include <linux/cred.h>
#include <linux/fs.h>
#include <linux/miscdevice.h>
#include <linux/module.h>
#include <linux/nsproxy.h>
#include <linux/slab.h>
#include <linux/uaccess.h>

#include "service/device.h"
#include "service/owner.h"
#include "service/services.h"

/**
 * struct hb_handle - an open descriptor
 * @net: network namespace of whoever opened it, with a reference
 * @lock: serialises registrations and reads, and so protects @pos
 * @owner: the process, from its registration on
 * @pos: how much of the incarnation was read
 */
struct hb_handle {
	struct net *net;
	struct mutex lock;	/* serialises registrations and reads */
	struct hb_owner *owner;
	loff_t pos;
};

/* Did root let this user report for a service? */
static bool hb_device_serves(struct hb_net *hn, kuid_t user)
{
	bool serves = false;
	unsigned int i;

	mutex_lock(&hn->lock);
	for (i = 0; hn->services && i < HB_SERVICES_MAX; i++)
		serves |= hn->services->slot[i].name_len &&
			  uid_eq(hn->services->served[i].user, user);
	mutex_unlock(&hn->lock);
	return serves;
}

/* Others could only keep the module from being unloaded. */
static bool hb_device_may_open(struct net *net)
{
	return hb_device_serves(hb_net_of(net), current_euid()) ||
	       capable(CAP_NET_ADMIN);
}

static int hb_device_open(struct inode *inode, struct file *file)
{
	struct net *net = current->nsproxy->net_ns;
	struct hb_handle *handle;

	if (!hb_device_may_open(net))
		return -EACCES;
	handle = kzalloc(sizeof(*handle), GFP_KERNEL_ACCOUNT);
	if (!handle)
		return -ENOMEM;
	handle->net = get_net(net);
	mutex_init(&handle->lock);
	file->private_data = handle;
	return stream_open(inode, file);
}

static int hb_device_release(struct inode *inode, struct file *file)
{
	struct hb_handle *handle = file->private_data;

	if (handle->owner)
		hb_owner_free(handle->owner);
	put_net(handle->net);
	kfree(handle);
	return 0;
}

/* Begins to report for the service that @buf names. A newline may follow. */
static int hb_device_register(struct file *file, const char __user *buf,
			      size_t len)
{
	struct hb_handle *handle = file->private_data;
	char name[HB_NAME_MAX + 2] = {};
	struct hb_owner *owner;

	if (len > HB_NAME_MAX + 1)
		return -ENOENT;
	if (copy_from_user(name, buf, len))
		return -EFAULT;
	name[strcspn(name, "\n")] = 0;
	owner = hb_owner_new(hb_net_of(handle->net), file, name);
	if (IS_ERR(owner))
		return PTR_ERR(owner);
	/* Pairs with hb_device_write(). */
	smp_store_release(&handle->owner, owner);
	return 0;
}

static bool hb_device_is_stop(const char __user *buf, size_t len)
{
	char word[sizeof("stop\n")] = {};

	return len >= strlen("stop") && len < sizeof(word) &&
	       !copy_from_user(word, buf, len) && sysfs_streq(word, "stop");
}

static ssize_t hb_device_write(struct file *file, const char __user *buf,
			       size_t len, loff_t *pos)
{
	struct hb_handle *handle = file->private_data;
	struct hb_owner *owner;
	int err;

	/* Pairs with hb_device_register(). */
	owner = smp_load_acquire(&handle->owner);
	if (owner) {
		err = hb_owner_report(owner, hb_device_is_stop(buf, len));
		return err ?: len;
	}
	mutex_lock(&handle->lock);
	err = handle->owner ? 0 : hb_device_register(file, buf, len);
	mutex_unlock(&handle->lock);
	return err ?: len;
}

/* Like a file with one line, because a shell reads byte by byte. */
static ssize_t hb_device_read(struct file *file, char __user *buf, size_t len,
			      loff_t *pos)
{
	struct hb_handle *handle = file->private_data;
	char line[sizeof("0x0123456789abcdef\n")];
	ssize_t ret = -ENOENT;

	mutex_lock(&handle->lock);
	if (handle->owner) {
		ret = scnprintf(line, sizeof(line), "0x%016llx\n",
				hb_owner_incarnation(handle->owner));
		ret = simple_read_from_buffer(buf, len, &handle->pos, line,
					      ret);
	}
	mutex_unlock(&handle->lock);
	return ret;
}

static const struct file_operations hb_device_fops = {
	.owner = THIS_MODULE,
	.open = hb_device_open,
	.release = hb_device_release,
	.read = hb_device_read,
	.write = hb_device_write,
	.llseek = noop_llseek,
};

/* In a folder that does not exist without the module. Otherwise, a redirection
 * in a shell would create an ordinary file in place of the device.
 */
static struct miscdevice hb_device = {
	.minor = MISC_DYNAMIC_MINOR,
	.name = "hb-service",
	.nodename = "hb/service",
	.mode = 0666,
	.fops = &hb_device_fops,
};

int hb_device_init(void)
{
	return misc_register(&hb_device);
}

void hb_device_exit(void)
{
	misc_deregister(&hb_device);
}
