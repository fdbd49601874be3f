/** A run with the user's commands tests `restore` by default. The long tier has every runner. */
import { testRestore } from './final-restore.js';

testRestore('bench without a restart', 'forgetful');
